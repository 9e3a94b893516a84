public import Base

/// The header of every reply.
public struct ReplyHeader: Hashable, Sendable {
    public var xid: Xid
    /// The zxid of a write, or for a read the last one that the server had applied.
    public var zxid: Zxid
    /// If it is set, there is no body.
    public var error: ZooKeeperError?

    public static let encodedBytes = 16

    public init(xid: Xid, zxid: Zxid, error: ZooKeeperError? = nil) {
        self.xid = xid
        self.zxid = zxid
        self.error = error
    }
}

extension ReplyHeader: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.writeBlock(bytes: Self.encodedBytes) { block in
            block.store(bigEndian: xid.rawValue, at: 0)
            block.store(bigEndian: zxid.rawValue, at: 4)
            block.store(bigEndian: error?.rawValue ?? 0, at: 12)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        xid = Xid(try reader.readJuteInt())
        zxid = Zxid(try reader.readJuteLong())
        error = try reader.readError()
    }
}

extension ByteReader {
    /// Reads an error code. Returns nil for 0.
    mutating func readError() throws(DecodeFailure) -> ZooKeeperError? {
        let code = try readJuteInt()
        guard code != 0 else { return nil }
        guard let error = ZooKeeperError(rawValue: code) else {
            throw .invalid(what: "error \(code)", offset: offset - 4)
        }
        return error
    }
}
