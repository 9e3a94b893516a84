public import Base

/// A message, a reaction or a pin in the old system.
public struct OldEntry: Hashable, Sendable {
    public enum Kind: UInt8, Sendable {
        case message, react, pin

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
    /// Its id within its chat. It must be the same in every export, and in every release.
    public var source: String
    /// In milliseconds since 1970.
    public var time: Int64
    public var from: String
    /// Of a reaction, the emoji.
    public var text: String
    public var origin: Origin
    /// The source of the message that it answers, or of its target.
    public var reference: String?
    /// The source of the first message of its thread. Such a reply also has a `reference`.
    public var thread: String?
    public var files: [OldFile] = []
    /// Ids of files that somebody has uploaded.
    public var attachments: [String] = []
    public var type: String?
    /// JSON.
    public var data: Bytes?
    public var isOn = true

    /// Stands for a source in tables. The cluster puts the same bits into the low half of an
    /// imported entry's client id, so a chat shows which sources it has.
    public static func key(of source: String) -> UInt64 {
        let random = (UInt64(0), XXH64.hash(Bytes(source), seed: 1))
        return ClientMessageID(time: WallTime(milliseconds: 0), random: random).low
    }

    /// Puts the name under which it was posted before the text.
    public mutating func sign(as name: String) {
        text = String(parts: ["\(name.prefix(bytes: 256).asShownName):", text])
    }

    /// Keeps the name of a file that does not come along.
    public mutating func mention(file name: String) {
        text = String(parts: [text, "[\(name)]"], separator: " ")
    }

    /// Writes the members that a line and a call have alike.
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

    public var referenceKey: StaticString { kind == .message ? "reply_to" : "target" }

    /// A reaction to this message, or its pin.
    func amendment(_ kind: Kind, id: String, from user: String, emoji: String = "") -> OldEntry {
        let whole = "\(source)/\(id)"
        return OldEntry(
            kind: kind, source: whole.fittingID, time: time, from: user,
            text: emoji.prefix(bytes: 64), origin: origin, reference: source)
    }
}

extension String {
    static let idBytesMaximum = 128

    /// An id that is too long for the cluster ends with its hash.
    var fittingID: String {
        utf8.count <= Self.idBytesMaximum ? self : "\(prefix(bytes: 100))~\(shortDigest)"
    }

    /// The first 24 hexadecimal digits of its SHA-256.
    var shortDigest: String {
        let digest = SHA256.hash(Bytes(self))
        let digits = (0..<24).map { place -> UInt8 in
            let digit = place % 2 == 0 ? digest[place / 2] >> 4 : digest[place / 2] & 15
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
