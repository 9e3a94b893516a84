public import Base

/// The reply with which an SMTP server has refused a command (RFC 5321 §4.2).
public struct MailRefusal: Sendable {
    private static let bytesMaximum = 1_024
    private static let shownBytesMaximum = 200
    /// Servers cut and wrap what they quote, so every substring of a secret with this length is
    /// hidden.
    private static let pieceBytes = 6
    /// The commands that get status 250 before RCPT: EHLO and MAIL. A log-in between them gets
    /// other statuses.
    private static let commandsBeforeRecipient = 2

    /// Nil unless the last reply had status 4xx or 5xx.
    private var status: Int?
    private var text: [UInt8] = []
    private var isComplete = false
    /// The replies with 250 since the last 220, which begins a session and answers STARTTLS.
    /// libcurl does not say which command was refused, but this count does.
    ///
    /// The refused command decides whether the recipient is at fault. The status does not say that:
    /// `5.2.2` may be about the sender's mailbox or the recipient's.
    private var acceptedCount = 0

    public init() {}

    /// Takes each line that the server sends.
    public mutating func receive(_ line: some Collection<UInt8>) {
        // 221 answers the QUIT that follows a refusal.
        guard let number = Int(String(decoding: line.prefix(3), as: UTF8.self)), number != 221
        else { return }
        let isLastLine = line.dropFirst(3).first != UInt8(ascii: "-")
        if number == 220 { acceptedCount = 0 }
        if number == 250, isLastLine { acceptedCount += 1 }
        guard number >= 400 else { return (status, text, isComplete) = (nil, [], false) }
        guard !isComplete else { return }
        status = number
        isComplete = isLastLine
        let words = line.dropFirst(4).prefix { $0 != 0x0D && $0 != 0x0A }
        text += ([0x20] + words).prefix(Self.bytesMaximum - text.count)
    }

    /// The refusal as an error. Where the server's text quotes one of `secrets`, or a piece of one,
    /// the error has `***`. Nil if the server has refused nothing.
    public func failure(hiding secrets: [Bytes]) -> MailServer.Failure? {
        guard let status else { return nil }
        let shown = shownText(hiding: secrets)
        return MailServer.Failure(
            reason: "status \(status)\(shown)", isFinal: status >= 500,
            concernsRecipient: acceptedCount == Self.commandsBeforeRecipient)
    }

    private func shownText(hiding secrets: [Bytes]) -> String {
        // Compare without regard to case: setting bit 5 turns ASCII letters to lower case.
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
