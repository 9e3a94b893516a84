/// Tells apart clusters that have the same name and secrets, such as a cluster and its restored
/// copy.
///
/// The id has two halves. The nonce is random, so a leader must choose it for all nodes. But
/// restored nodes must differ from the old ones even before they have a leader, so they derive the
/// origin from the backup. A node may know both halves, only the origin, or nothing. It never
/// changes a half that it knows.
public struct ClusterID: Hashable, Sendable {
    /// After a restore a hash of the backup, and otherwise 0. Nil on a node with an empty disk,
    /// which cannot tell yet whether its cluster was restored.
    public let origin: UInt64?
    /// A random number, which the controller chooses once when the cluster begins.
    public let nonce: UInt64?

    public static let unknown = ClusterID(origin: nil, nonce: nil)
    /// The id of every disk and every program from before `Feature.clusterID`.
    public static let legacy = ClusterID(origin: 0)

    public init(origin: UInt64, nonce: UInt64? = nil) {
        (self.origin, self.nonce) = (origin, nonce)
    }

    private init(origin: UInt64?, nonce: UInt64?) { (self.origin, self.nonce) = (origin, nonce) }

    /// Whether nodes with these ids may belong to one cluster: each half is equal in both ids, or
    /// unknown in one of them.
    public func fits(_ other: ClusterID) -> Bool {
        completed(by: other) == other.completed(by: self)
    }

    /// This id, with its unknown halves taken from `other`.
    public func completed(by other: ClusterID) -> ClusterID {
        ClusterID(origin: origin ?? other.origin, nonce: nonce ?? other.nonce)
    }

    /// Whether files must store this id. A file without an id stands for `unknown` or `legacy`.
    public var mustBeStored: Bool { self != .unknown && self != .legacy }
}

/// The known halves in hexadecimal digits with a hyphen between them, or `none`.
extension ClusterID: LosslessStringConvertible {
    public var description: String {
        guard origin != nil else { return "none" }
        return [origin, nonce].compactMap { $0.map(HexDigits.encode) }.joined(separator: "-")
    }

    public init?(_ text: String) {
        guard text != Self.unknown.description else {
            self = .unknown
            return
        }
        let parts = text.split(separator: "-", omittingEmptySubsequences: false)
        let halves = parts.compactMap { $0.utf8.count == 16 ? UInt64($0, radix: 16) : nil }
        guard halves.count == parts.count, halves.count <= 2 else { return nil }
        self.init(origin: halves[0], nonce: halves.dropFirst().first)
    }
}

/// The encoding is the number of known halves, followed by those halves.
extension ClusterID: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        let halves = [origin, nonce].compactMap(\.self)
        writer.write(UInt8(halves.count))
        for half in halves { writer.write(half) }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        let count = try reader.read(UInt8.self)
        try reader.expect(count <= 2, "a cluster id of \(count) halves")
        origin = count > 0 ? try reader.read(UInt64.self) : nil
        nonce = count > 1 ? try reader.read(UInt64.self) : nil
    }
}
