public import Base

/// The reply with which an SMTP server has refused a command (RFC 5321 §4.2).
public struct MailRefusal: Sendable {
    private static let bytesMaximum = 1_024
    private static let shownBytesMaximum = 200
    /// Servers cut and wrap what they quote, so each piece of a secret of this length is hidden.
    private static let pieceBytes = 6
    /// Source: RFC 3463 §3.2 and §3.3, RFC 6531 §3.5, RFC 7505 §4.1.
    private static let recipientCodes = ["1.1", "1.2", "1.3", "1.6", "1.10", "2.1", "2.2", "6.7"]

    /// Nil unless the last reply had status 4xx or 5xx.
    private var status: Int?
    private var text: [UInt8] = []
    private var isComplete = false

    public init() {}

    /// Takes each line that the server sends.
    public mutating func receive(_ line: some Collection<UInt8>) {
        // 221 answers the QUIT that follows a refusal.
        guard let number = Int(String(decoding: line.prefix(3), as: UTF8.self)), number != 221
        else { return }
        guard number >= 400 else { return self = MailRefusal() }
        guard !isComplete else { return }
        status = number
        isComplete = line.dropFirst(3).first != UInt8(ascii: "-")
        let words = line.dropFirst(4).prefix { $0 != 0x0D && $0 != 0x0A }
        text += ([0x20] + words).prefix(Self.bytesMaximum - text.count)
    }

    /// Nil if the server has refused nothing.
    public func failure(hiding secrets: [Bytes]) -> MailServer.Failure? {
        guard let status else { return nil }
        let shown = shownText(hiding: secrets)
        let code = String(
            decoding: text.dropFirst(" 5.".count).prefix { $0 != 0x20 }, as: UTF8.self)
        return MailServer.Failure(
            reason: "status \(status)\(shown)", isFinal: status >= 500,
            concernsRecipient: Self.recipientCodes.contains(code))
    }

    private func shownText(hiding secrets: [Bytes]) -> String {
        let folded = text.map { $0 | 0x20 }
        var isHidden = [Bool](repeating: false, count: text.count)
        for secret in secrets.map({ $0.array.map { $0 | 0x20 } }) {
            let length = min(Self.pieceBytes, secret.count)
            guard length > 0, length <= text.count else { continue }
            let pieces = Set((0...secret.count - length).map { secret[$0..<$0 + length] })
            for start in 0...text.count - length
            where pieces.contains(folded[start..<start + length]) {
                for index in start..<start + length { isHidden[index] = true }
            }
        }
        var shown: [UInt8] = []
        for (index, byte) in text.enumerated() {
            if !isHidden[index] {
                shown.append((0x20..<0x7F).contains(byte) ? byte : UInt8(ascii: "?"))
            } else if index == 0 || !isHidden[index - 1] {
                shown += "***".utf8
            }
        }
        let end = shown.count > Self.shownBytesMaximum ? "..." : ""
        return String(decoding: shown.prefix(Self.shownBytesMaximum), as: UTF8.self) + end
    }
}
