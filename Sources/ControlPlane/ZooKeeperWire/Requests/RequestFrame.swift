public import Base

/// A ZooKeeper request with its number, the xid. A frame has the xid, the operation code, and the
/// request's fields, which ZooKeeper calls its record.
public struct RequestFrame: Hashable, Sendable {
    public var xid: Xid
    public var request: ZooKeeperRequest

    public init(_ request: ZooKeeperRequest, xid: Xid) {
        self.xid = xid
        self.request = request
    }

    /// Decodes a request. `frame` excludes the length; bytes after the record are ignored.
    ///
    /// The result shares the frame's storage.
    ///
    /// - Throws: the error to reply with, and whether to close the connection after it.
    public static func decode(_ frame: Bytes) throws(RequestFailure) -> RequestFrame {
        var reader = ByteReader(frame)
        let header: UInt64
        do {
            header = try reader.readBigEndian()
        } catch {
            throw .incompleteHeader(bytes: frame.count)
        }
        let xid = Xid(Int32(truncatingIfNeeded: header >> 32))
        let type = Int32(truncatingIfNeeded: header)
        // `check` is valid only inside a multi.
        guard let operation = OperationCode(rawValue: type), operation != .check else {
            throw .unknownOperation(xid, type: type)
        }
        do {
            return RequestFrame(try ZooKeeperRequest(operation, from: &reader), xid: xid)
        } catch {
            throw .malformed(xid, operation, error)
        }
    }

    /// Returns the part of a frame that `ZooKeeperRequest(from:)` reads: everything after the xid,
    /// perhaps with bytes after the record. The result shares the frame's storage.
    ///
    /// - Precondition: `decode` has accepted the frame.
    public static func requestBytes(of frame: Bytes) -> Bytes {
        invariant(frame.count >= 8, "a request's frame of \(frame.count) bytes")
        return frame.suffix(from: 4)
    }
}

/// Why a frame is not a valid request.
public enum RequestFailure: Error, Hashable, Sendable {
    /// The frame is too short for a header, so there is no request number to reply to.
    case incompleteHeader(bytes: Int)
    case unknownOperation(Xid, type: Int32)
    case malformed(Xid, OperationCode, DecodeFailure)

    /// The number of the request to answer, if it is known.
    public var xid: Xid? {
        switch self {
        case .incompleteHeader: nil
        case .unknownOperation(let xid, _), .malformed(let xid, _, _): xid
        }
    }

    /// The error to reply with, if `xid` is known.
    public var error: ZooKeeperError {
        switch self {
        case .incompleteHeader, .malformed: .marshallingError
        case .unknownOperation: .unimplemented
        }
    }

    /// Whether to close the connection, after the reply if there is one.
    public var closes: Bool {
        switch self {
        case .incompleteHeader, .unknownOperation: true
        case .malformed: false
        }
    }
}

extension ByteWriter {
    /// Writes a whole frame with its length.
    public mutating func write(request frame: RequestFrame) {
        let start = beginFrame()
        writeBigEndian(frame.xid.rawValue)
        frame.request.encode(into: &self)
        endFrame(from: start)
    }
}
