public import Base

/// Copies the attachment parts that a backup's cluster kept in an S3 bucket to where the restored
/// cluster will keep them: under a new *prefix* of keys.
///
/// - The restore first writes a *marker*, an object that names the backup. The prefix must be
///   empty, or have the marker of the same backup. So a restore can be retried, and can run on
///   several machines at once: all write the same bytes under the same keys.
/// - Each call of `fill` first checks that no cluster owns the prefix. Nothing is ever deleted.
/// - A part counts as copied only after it was read back intact.
///
/// The cluster's id is not complete before its first start, so the restore cannot write `owner`. A
/// retry reads each object instead of trusting a listing, since an interrupted restore may not have
/// verified it.
public struct RestoredPrefix: Sendable {
    /// Performs the requests in any order, and returns their results in the order of the requests.
    public typealias Perform = ([ObjectRequest]) throws -> [ObjectResult]

    public static let markerKey = "restored"

    private let address: String
    private let marker: Bytes
    private let hash: String

    public init(_ address: String, for manifest: BackupManifest) {
        self.address = address
        hash = HexDigits.encode(XXH64.hash(manifest.encoded()))
        marker = Bytes("backup \(hash) of \(manifest.time.iso8601)\n")
    }

    /// Marks the prefix as that of this backup. Call it before `fill`.
    public func reserve(_ perform: Perform) throws {
        // A restore on another machine writes the marker before any part. So if the listing shows
        // its parts, the following read finds its marker.
        let isEmpty = try results(of: [.list(token: nil)], perform) == [.page([], next: nil)]
        guard try read([Self.markerKey], perform) != [.missing] || isEmpty else {
            throw refusal("it is not empty. Name an unused prefix")
        }
        let write = ObjectRequest.Action.writeIfAbsent(key: Self.markerKey, marker)
        if isEmpty { _ = try results(of: [write], perform) }
        guard try read([Self.markerKey], perform) == [.bytes(marker)] else {
            throw reservedByAnother
        }
        // Write the marker once more, to test whether the server honours conditional writes.
        if try results(of: [write], perform) != [.exists] { try reserveByListing(perform) }
    }

    /// Reserves the prefix on a server that ignores `If-None-Match`. Each restore writes a claim
    /// and then lists all claims, so at least one of two restores sees the other.
    private func reserveByListing(_ perform: Perform) throws {
        let folder = "\(Self.markerKey)-claims"
        _ = try results(of: [.write(key: "\(folder)/\(hash)", marker)], perform)
        let listed = try perform([ObjectRequest(.list(token: nil), at: "\(address)/\(folder)")])
        guard case .page(let claims, _) = listed.first, !claims.isEmpty else {
            throw refusal("the server does not list what was written to it")
        }
        guard claims.map(\.key) == [hash] else { throw reservedByAnother }
    }

    /// Writes the parts that the prefix does not have intact. The caller has checked their bytes.
    public func fill(_ parts: [(part: AttachmentPart, bytes: Bytes)], _ perform: Perform) throws {
        let lacking = try absent(among: parts, perform)
        guard !lacking.isEmpty else { return }
        _ = try results(of: lacking.map { .write(key: $0.part.objectKey, $0.bytes) }, perform)
        guard let lost = try absent(among: lacking, perform).first else { return }
        throw refusal("the server has accepted \(lost.part.objectKey), but does not return it")
    }

    /// The parts whose objects are missing, or have other bytes.
    private func absent(
        among parts: [(part: AttachmentPart, bytes: Bytes)], _ perform: Perform
    ) throws -> [(part: AttachmentPart, bytes: Bytes)] {
        let found = try read(parts.map(\.part.objectKey), perform)
        return zip(parts, found).filter { wanted, result in result != .bytes(wanted.bytes) }
            .map(\.0)
    }

    /// Reads the objects. Throws if a cluster owns the prefix, which the object `owner` shows.
    private func read(_ keys: [String], _ perform: Perform) throws -> [ObjectResult] {
        let reads = (keys + [ObjectRequest.ownerKey]).map { ObjectRequest.Action.read(key: $0) }
        let found = try results(of: reads, perform)
        guard found.last == .missing else {
            throw refusal("a cluster owns it. A restored cluster needs an unused prefix")
        }
        return found.dropLast()
    }

    private func results(
        of actions: [ObjectRequest.Action], _ perform: Perform
    ) throws -> [ObjectResult] {
        let results = try perform(actions.map { ObjectRequest($0, at: address) })
        for case .failure(let cause) in results { throw refusal(cause) }
        return results
    }

    private var reservedByAnother: BackupFailure {
        refusal("a restore of another backup has reserved it. Name an unused prefix")
    }

    private func refusal(_ reason: String) -> BackupFailure { .prefix(address, reason: reason) }
}
