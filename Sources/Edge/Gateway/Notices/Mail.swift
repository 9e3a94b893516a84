public import Base
package import ChatTypes

/// A whole mail for one recipient (RFC 5322).
public struct Mail: Hashable, Sendable {
    /// Of one node. Providers allow an account only a few connections.
    public static let runningMaximum = 2

    /// A valid `EmailAddress`.
    public let recipient: String
    /// Headers and body, with CRLF.
    public let text: Bytes
    /// The code in `text`, which must not reach the log. Empty for none.
    public let secret: String

    /// - Parameter id: unique for the sender, of digits and `-`.
    package init(
        _ content: MailText, from sender: String, to recipient: EmailAddress, id: String,
        at time: WallTime
    ) {
        let headers = [
            "Date: \(time.httpDate.dropLast("GMT".count))+0000", "From: \(sender)",
            "To: \(recipient.text)", "Subject: \(content.subject)",
            "Message-ID: <\(id)\(sender.drop { $0 != "@" })>", "MIME-Version: 1.0",
            "Content-Type: text/plain; charset=us-ascii", "Content-Transfer-Encoding: 7bit",
            // Source: RFC 3834 §5 — no out-of-office reply comes back.
            "Auto-Submitted: auto-generated",
        ]
        // Whatever a name holds, it stays within its line.
        let body = content.lines.map { line in
            let bytes = line.utf8.map { (0x20..<0x7F).contains($0) ? $0 : UInt8(ascii: "?") }
            return String(decoding: bytes, as: UTF8.self)
        }
        self.recipient = recipient.text
        text = Bytes((headers + [""] + body + [""]).joined(separator: "\r\n"))
        secret = content.secret
    }
}
