public import Base

/// The body of `POST /v1/poll`: a `hello` whose token is in the request's header.
public struct PollHello: Hashable, Sendable {
    public var hello: Hello
}

/// Frames that long polling carries, in either direction.
public struct PolledFrames: Hashable, Sendable {
    /// The most frames in one request.
    public static let countMaximum = 256

    /// In an answer: the number that the client's next `GET` sends to acknowledge these frames.
    public var ack: UInt64?
    /// JSON objects.
    public var frames: [Bytes]

    public init(ack: UInt64? = nil, frames: [Bytes]) {
        self.ack = ack
        self.frames = frames
    }
}

extension PollHello: JSONBody {
    func writeMembers(into json: inout JSONWriter) { hello.write(into: &json) }

    init(from fields: Fields) throws(ErrorReport) {
        guard try fields.bytes("op").equals("hello") else {
            throw .invalidField("op", "must be hello")
        }
        hello = try Hello(id: fields.optional("id").flatMap(FrameID.init), token: Bytes(), fields)
    }
}

extension PolledFrames: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("ack", ifAny: ack)
        json.key("frames")
        json.beginArray()
        for frame in frames { json.raw(frame) }
        json.endArray()
    }

    init(from fields: Fields) throws(ErrorReport) {
        guard fields.optional("frames")?.array?.count ?? 0 <= Self.countMaximum else {
            throw .invalidField("frames", "may have \(Self.countMaximum) elements at most")
        }
        self.init(
            ack: try fields.optionalNumber("ack"),
            frames: try fields.list("frames") { JSONValue.object($0.object).encoded() })
    }
}
