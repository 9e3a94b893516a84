public import Base

// Writes the messages of a ZooKeeper server. Each function writes a whole frame with its length.
// Jute is ZooKeeper's serialisation format.
extension ByteWriter {
    /// - Precondition: a reply with an error has no body.
    public mutating func write(reply header: ReplyHeader, _ body: ReplyBody = .nothing) {
        let start = beginFrame()
        header.encode(into: &self)
        if header.error == nil { body.encode(into: &self) } else { checkEmpty(body) }
        endFrame(from: start)
    }

    /// Ends a SASL exchange with `authFailed` and a null token. The Java client reads a token
    /// whatever the error is. Without one it takes the connection for broken and tries again.
    public mutating func write(failedExchange xid: Xid, zxid: Zxid) {
        let start = beginFrame()
        ReplyHeader(xid: xid, zxid: zxid, error: .authFailed).encode(into: &self)
        writeJute(optional: nil)
        endFrame(from: start)
    }

    /// Writes names from any collection, so that callers need not build an array; with `stat` for
    /// getChildren2.
    ///
    /// - Precondition: the header has no error.
    public mutating func write(
        reply header: ReplyHeader, children names: some Collection<Bytes>, stat: ZnodeStat?
    ) {
        invariant(header.error == nil, "children in a reply with an error")
        let start = beginFrame()
        header.encode(into: &self)
        writeJute(texts: names)
        stat?.encode(into: &self)
        endFrame(from: start)
    }

    /// Writes a watch event. `zxid` is that of the change, or `unknown` as from servers before 3.9.
    public mutating func write(event: WatchEvent, zxid: Zxid) {
        let start = beginFrame()
        ReplyHeader(xid: .notification, zxid: zxid).encode(into: &self)
        writeBigEndian(event.kind.rawValue)
        writeBigEndian(WatchEvent.connectedState)
        event.path.encode(into: &self)
        endFrame(from: start)
    }

    private func checkEmpty(_ body: ReplyBody) {
        guard case .nothing = body else { unreachable("a body in a reply with an error") }
    }
}

extension WatchEvent {
    /// The only connection state that servers send.
    static let connectedState: Int32 = 3

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        let raw = try reader.readJuteInt()
        guard let kind = Kind(rawValue: raw) else {
            throw .invalid(what: "event \(raw)", offset: reader.offset - 4)
        }
        _ = try reader.readJuteInt()
        self.init(kind, at: try ZnodePath(from: &reader))
    }
}
