public import Base

/// A message, a reaction or a pin in the messenger that is imported from (the old system).
public struct OldEntry: Hashable, Sendable {
    public enum Kind: UInt8, Sendable {
        case message, react, pin

        /// The row of the import's report that counts this kind.
        public var item: Tally.Item {
            switch self {
            case .message: .messages
            case .react: .reactions
            case .pin: .pins
            }
        }

        var name: String {
            switch self {
            case .message: "message"
            case .react: "react"
            case .pin: "pin"
            }
        }
    }

    public var kind = Kind.message
    /// The entry's id within its old chat. It must be the same in every export and every release,
    /// because a repeated import recognizes stored entries by it.
    public var source: String
    /// In milliseconds since 1970.
    public var time: Int64
    /// The author's id in the old system.
    public var from: String
    /// The text of a message, or the emoji of a reaction.
    public var text: String
    /// The file and line of the export that have the entry.
    public var origin: Origin
    /// The `source` of the message that this entry answers, reacts to or pins.
    public var reference: String?
    /// The `source` of the first message of this entry's thread. Such a reply also has a
    /// `reference`.
    public var thread: String?
    public var files: [OldFile] = []
    /// The ids of attachments that were uploaded to the cluster beforehand.
    public var attachments: [String] = []
    /// The type that an app has given the message.
    public var type: String?
    /// The message's custom data, as JSON.
    public var data: Bytes?
    /// False if the entry takes a reaction or a pin back.
    public var isOn = true

    /// A hash of an entry's `source`, as a short key for dictionaries. The cluster puts the same
    /// bits into the low half of an imported entry's client id, so a repeated import can tell from
    /// the client ids which entries the chat has already.
    public static func key(of source: String) -> UInt64 {
        let random = (UInt64(0), XXH64.hash(Bytes(source), seed: 1))
        return ClientMessageID(time: WallTime(milliseconds: 0), random: random).low
    }

    /// Puts the name under which the message was posted before its text.
    public mutating func sign(as name: String) {
        text = String(parts: ["\(name.prefix(bytes: 256).asShownName):", text])
    }

    /// Appends the name of a file that cannot be imported to the text.
    public mutating func mention(file name: String) {
        text = String(parts: [text, "[\(name)]"], separator: " ")
    }

    /// Writes the JSON fields that are the same in a line of the import format and in the call that
    /// imports the entry.
    public func writeContent(into json: inout JSONWriter) {
        json.member("kind", kind.name)
        json.member("source", source)
        if kind != .pin { json.member(kind == .message ? "text" : "emoji", text) }
        if !isOn { json.member("on", false) }
        json.member("type", ifAny: type)
        if let data {
            json.key("data")
            json.raw(data)
        }
        json.list("attachments", attachments)
    }

    /// The JSON key under which `reference` is written.
    public var referenceKey: StaticString { kind == .message ? "reply_to" : "target" }

    /// Creates a reaction to this message, or a pin of it.
    func amendment(_ kind: Kind, id: String, from user: String, emoji: String = "") -> OldEntry {
        let whole = "\(source)/\(id)"
        return OldEntry(
            kind: kind, source: whole.fittingID, time: time, from: user,
            text: emoji.prefix(bytes: 64), origin: origin, reference: source)
    }
}

extension String {
    static let idBytesMaximum = 128

    /// This id, shortened to the cluster's limit if necessary. A shortened id ends with a hash, so
    /// that it stays unique.
    var fittingID: String {
        utf8.count <= Self.idBytesMaximum ? self : "\(prefix(bytes: 100))~\(shortDigest)"
    }

    /// The first 24 hexadecimal digits of its SHA-256.
    var shortDigest: String {
        let digest = SHA256.hash(Bytes(self))
        let digits = (0..<24).map { place -> UInt8 in
            let digit = place % 2 == 0 ? digest[place / 2] >> 4 : digest[place / 2] & 15
            // The ASCII codes of 0 to 9 and of a to f.
            return digit + (digit < 10 ? 0x30 : 0x57)
        }
        return String(decoding: digits, as: UTF8.self)
    }
}

extension JSONWriter {
    /// Leaves out an empty list.
    public mutating func list(_ name: StaticString, _ texts: [String]) {
        guard !texts.isEmpty else { return }
        key(name)
        value(JSONValue.array(texts.map(JSONValue.text)))
    }
}
