public import Base
import ChatTypes

/// The app's answer to the hook event `check`, which asks whether a message may be stored.
public enum CheckAnswer: Hashable, Sendable {
    case accept
    /// Store the message with these changes. A field that is nil stays as the sender gave it.
    case change(text: Bytes?, data: Bytes?)
    /// The app wants a change that is not valid, for the reason in the text. The original must not
    /// be stored then.
    case invalidChange(String)
    /// Do not store the message. The reason is for the sender, and is nil or not empty.
    case refuse(reason: String?)

    public static let reasonBytesMaximum = 256

    /// - Throws: if the bytes have no known `result`.
    public init(decoding bytes: Bytes) throws(FrameFailure) {
        let fields: Fields
        do throws(FrameFailure) {
            fields = try Fields(decoding: bytes)
        } catch {
            guard let objection = Self.objection(inInvalid: bytes) else { throw error }
            self = objection
            return
        }
        switch fields.optional("result")?.string {
        case "accept": self = .accept
        case "change": self = Self.change(in: fields)
        case "refuse": self = .refuse(reason: fields.optional("reason")?.bytes.flatMap(Self.reason))
        default:
            throw .invalid(.invalidField("result", "must be accept, change or refuse"), id: nil)
        }
    }

    /// Looks for a refusal or a change in an answer that is not valid JSON.
    ///
    /// A sender can make the app's JSON invalid, for example with an emoji at the place where the
    /// app cuts a text. That must not turn a refusal into a failed check, because the operator
    /// may have chosen to accept messages whose check fails.
    private static func objection(inInvalid bytes: Bytes) -> CheckAnswer? {
        guard bytes.array.first(where: { $0 > 0x20 }) == UInt8(ascii: "{") else { return nil }
        let strings = bytes.split(at: UInt8(ascii: "\""), maximum: .max)
        if strings.contains("refuse") { return .refuse(reason: nil) }
        return strings.contains("change") ? .invalidChange("its JSON is invalid or too large") : nil
    }

    private static func change(in fields: Fields) -> CheckAnswer {
        do throws(ErrorReport) {
            let text = try fields.optionalBytes("text").map(MessageDraft.bounded)
            let data = try MessageDraft.data(in: fields)
            guard text != nil || data != nil else {
                return .invalidChange("it has no text or data")
            }
            return .change(text: text, data: data)
        } catch {
            return .invalidChange(error.message)
        }
    }

    /// The app's reason, cut to `reasonBytesMaximum` between two Unicode scalars; nil if it is
    /// empty.
    private static func reason(_ text: Bytes) -> String? {
        var end = min(text.count, reasonBytesMaximum)
        while end > 0, end < text.count, text[end] & 0xC0 == 0x80 { end -= 1 }
        return end == 0 ? nil : text.slice(0..<end).text
    }
}

extension EntryFrame {
    /// Writes a message or an edit for the event `check`. It leaves out the `seq` and the running
    /// hash, which the entry does not have yet, and any ciphertext.
    public func writeUnpublished(into json: inout JSONWriter) {
        json.beginObject()
        json.member("chat", chat)
        json.member("from", from)
        json.member("kind", kind.rawValue)
        if let clientID { json.member("client_id", clientID) }
        json.member("text", ifAny: text)
        json.member("target", ifAny: target)
        json.member("reply_to", ifAny: replyTo)
        json.member("thread", ifAny: thread)
        json.members("mentions", mentions)
        json.member("mention_all", ifTrue: mentionsAll)
        json.members("attachments", attachments)
        writeEmptiedFields(into: &json)
        json.member("type", ifAny: type)
        json.member("data", document: data)
        json.endObject()
    }
}
