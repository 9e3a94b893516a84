public import Base

/// The first frame of a client, which requests a new or an existing session.
///
/// Source: Apache ZooKeeper, zookeeper.jute, ConnectRequest.
public struct ConnectRequest: Hashable, Sendable {
    /// Always 0; other values are ignored.
    public var protocolVersion: Int32
    /// The latest change that the client has seen. It must not be shown an older state.
    public var lastZxidSeen: Zxid
    /// The requested session timeout. It can have any value.
    public var timeoutMilliseconds: Int32
    /// `none` for a new session.
    public var session: CoordinationSessionID
    /// Usually 16 bytes. Null is read as empty.
    public var password: Bytes
    /// Whether the client accepts a server without a quorum. Nil for old clients, which do not send
    /// this field and must not receive its counterpart.
    public var acceptsReadOnly: Bool?

    public init(
        protocolVersion: Int32 = 0, lastZxidSeen: Zxid = .zero, timeoutMilliseconds: Int32,
        session: CoordinationSessionID = .none, password: Bytes = ConnectResponse.noPassword,
        acceptsReadOnly: Bool? = false
    ) {
        self.protocolVersion = protocolVersion
        self.lastZxidSeen = lastZxidSeen
        self.timeoutMilliseconds = timeoutMilliseconds
        self.session = session
        self.password = password
        self.acceptsReadOnly = acceptsReadOnly
    }

    /// Decodes a client's first frame without its length. Further bytes are ignored.
    public init(frame: Bytes) throws(DecodeFailure) {
        var reader = ByteReader(frame)
        protocolVersion = try reader.readJuteInt()
        lastZxidSeen = Zxid(try reader.readJuteLong())
        timeoutMilliseconds = try reader.readJuteInt()
        session = CoordinationSessionID(try reader.readJuteLong())
        password = try reader.readJuteText()
        acceptsReadOnly = reader.isAtEnd ? nil : try reader.readJuteBool()
    }
}

/// The server's answer to the first frame.
///
/// Source: Apache ZooKeeper, zookeeper.jute, ConnectResponse.
public struct ConnectResponse: Hashable, Sendable {
    public static let passwordBytes = 16
    public static let noPassword = Bytes([UInt8](repeating: 0, count: passwordBytes))

    public var protocolVersion: Int32
    /// The session timeout; 0 or less says that the session has expired.
    public var timeoutMilliseconds: Int32
    public var session: CoordinationSessionID
    /// Always `passwordBytes` long, since clients in C accept no other length.
    public var password: Bytes
    /// Whether this server has no quorum. Nil for clients that did not send `acceptsReadOnly`.
    public var isReadOnly: Bool?

    public init(
        protocolVersion: Int32 = 0, timeoutMilliseconds: Int32, session: CoordinationSessionID,
        password: Bytes, isReadOnly: Bool?
    ) {
        self.protocolVersion = protocolVersion
        self.timeoutMilliseconds = timeoutMilliseconds
        self.session = session
        self.password = password
        self.isReadOnly = isReadOnly
    }

    /// Says that the session is unknown, has expired, or does not match the password. The
    /// connection closes after it.
    public static func expired(answering request: ConnectRequest) -> ConnectResponse {
        ConnectResponse(
            timeoutMilliseconds: 0, session: .none, password: noPassword,
            isReadOnly: request.acceptsReadOnly == nil ? nil : false)
    }

    /// Decodes a server's first frame without its length.
    public init(frame: Bytes) throws(DecodeFailure) {
        var reader = ByteReader(frame)
        protocolVersion = try reader.readJuteInt()
        timeoutMilliseconds = try reader.readJuteInt()
        session = CoordinationSessionID(try reader.readJuteLong())
        password = try reader.readJuteText()
        isReadOnly = reader.isAtEnd ? nil : try reader.readJuteBool()
    }
}

extension ByteWriter {
    /// Writes a whole frame with its length.
    public mutating func write(connect request: ConnectRequest) {
        let start = beginFrame()
        writeBigEndian(request.protocolVersion)
        writeBigEndian(request.lastZxidSeen.rawValue)
        writeBigEndian(request.timeoutMilliseconds)
        writeBigEndian(request.session.rawValue)
        writeJute(request.password)
        if let acceptsReadOnly = request.acceptsReadOnly { write(acceptsReadOnly) }
        endFrame(from: start)
    }

    /// Writes a whole frame with its length.
    public mutating func write(connected response: ConnectResponse) {
        let start = beginFrame()
        writeBigEndian(response.protocolVersion)
        writeBigEndian(response.timeoutMilliseconds)
        writeBigEndian(response.session.rawValue)
        writeJute(response.password)
        if let isReadOnly = response.isReadOnly { write(isReadOnly) }
        endFrame(from: start)
    }
}
