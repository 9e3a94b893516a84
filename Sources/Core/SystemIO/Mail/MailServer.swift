public import Base

/// An SMTP server that takes mails for delivery, one on each connection.
public struct MailServer: Sendable {
    /// Why the server has not accepted a mail.
    public struct Failure: Error, Hashable, Sendable {
        /// Printable ASCII, without the password, the recipient and the `secret` given to `send`.
        public let reason: String
        /// The server's status was 5xx, so a retry would fail too.
        public var isFinal = false
        /// The server has refused the recipient, so other mails may pass.
        public var concernsRecipient = false
        /// The whole text has left and no reply has come, so the server may deliver the mail.
        public var mayHaveArrived = false
    }

    public struct LogIn: Sendable {
        let user: String
        let password: String

        public init(user: String, password: String) {
            (self.user, self.password) = (user, password)
        }

        /// The password, also as the mechanisms LOGIN and PLAIN send it.
        var secrets: [Bytes] {
            [Bytes(password)]
                + [password, "\0\(user)\0\(password)"].map { Base64.encode(Bytes($0)) }
        }
    }

    /// The time limit for each reply. A whole mail may take three times as long, and the reply to
    /// `QUIT` once more.
    ///
    /// Deviates: RFC 5321 §4.5.3.2 — it allows ten minutes, but a reset code lasts only 15.
    public var timeout: Duration = .seconds(120)
    /// Lets `smtp` go on without STARTTLS, and accept any certificate: local relays usually have
    /// one that they signed themselves. It changes nothing for `smtps`.
    public var isLoopback = false
    let curl: Curl
    let url: String
    let sender: String
    let logIn: LogIn?
    let authoritiesFile = Curl.authoritiesFileOfEnvironment

    /// - Parameter url: `smtp://HOST:PORT` for STARTTLS, or `smtps://HOST:PORT`.
    public init(_ curl: Curl, url: String, sender: String, logIn: LogIn?) throws(CurlFailure) {
        try curl.requireSMTP()
        self.curl = curl
        self.url = url
        self.sender = sender
        self.logIn = logIn
    }

    /// The URL with the sender's domain as its path. libcurl sends that path in EHLO. Without one
    /// it sends the machine's short name, which strict servers refuse (RFC 5321 §2.3.5).
    var urlWithGreeting: String {
        let domain = sender.drop { $0 != "@" }.dropFirst()
        let isName = domain.allSatisfy { $0.isLetter || $0.isNumber || "-.".contains($0) }
        return isName && domain.contains(".") ? "\(url)/\(domain)" : url
    }

    /// Sends one mail. This blocks the thread, since libcurl waits for some replies of SMTP even in
    /// its non-blocking interface.
    ///
    /// - Parameters:
    ///   - text: headers and body with CRLF. libcurl doubles a dot at the start of a line.
    ///   - secret: a part of `text` that a failure must not quote. Empty for none.
    public func send(_ text: Bytes, to recipient: String, hiding secret: String) throws(Failure) {
        // A space, a line break or an angle bracket would let an address inject text into SMTP's
        // commands.
        guard (sender + recipient).utf8.allSatisfy({ $0 > 0x20 && !"<>".utf8.contains($0) }) else {
            throw Failure(reason: "an address has a forbidden character", isFinal: true)
        }
        let secrets = (logIn?.secrets ?? []) + [Bytes(recipient), Bytes(secret)]
        do throws(Failure) {
            try MailTransfer(text, to: recipient, through: self).perform(hiding: secrets)
        } catch {
            var failure = error
            // A server without SMTPUTF8 refuses such an address as a syntax error.
            if failure.isFinal, !recipient.allSatisfy(\.isASCII) {
                failure.concernsRecipient = true
            }
            throw failure
        }
    }
}
