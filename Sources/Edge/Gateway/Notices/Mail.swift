public import Base
import ChatTypes

/// A whole mail for one recipient (RFC 5322).
public struct Mail: Hashable, Sendable {
    /// The most mails that a node sends at a time. Providers allow an account only a few
    /// connections.
    public static let runningMaximum = 2

    /// A valid `EmailAddress`.
    public let recipient: String
    /// Headers and body, with CRLF.
    public let text: Bytes
    /// The code in `text`, which must not reach the log. Empty for none.
    public let secret: String

    /// - Parameters:
    ///   - sender: the name by which users know the service, and its address.
    ///   - id: unique for the sender, of digits and `-`.
    package init(
        _ content: MailText, from sender: (name: String, address: String),
        to recipient: EmailAddress, id: String,
        at time: WallTime
    ) {
        let recipient = recipient.withASCIIDomain
        let name = Self.printable(sender.name).filter { $0 != "\"" && $0 != "\\" }
        let headers = [
            "Date: \(time.httpDate.dropLast("GMT".count))+0000",
            "From: \"\(name)\" <\(sender.address)>",
            "To: \(recipient.text)", "Subject: \(content.subject)",
            "Message-ID: <\(id)\(sender.address.drop { $0 != "@" })>", "MIME-Version: 1.0",
            "Content-Type: text/plain; charset=us-ascii", "Content-Transfer-Encoding: 7bit",
            // Source: RFC 3834 §5 — no out-of-office reply comes back.
            "Auto-Submitted: auto-generated",
        ]
        let body = content.lines.map(Self.printable) + ["", "Sent by \(name)"]
        self.recipient = recipient.text
        text = Bytes((headers + [""] + body + [""]).joined(separator: "\r\n"))
        secret = content.secret
    }

    /// Replaces all but printable ASCII, so that no name can add a line or a header.
    private static func printable(_ line: String) -> String {
        let bytes = line.utf8.map { (0x20..<0x7F).contains($0) ? $0 : UInt8(ascii: "?") }
        return String(decoding: bytes, as: UTF8.self)
    }
}
