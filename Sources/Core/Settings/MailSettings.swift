/// The SMTP server to which nodes hand their mails.
public struct MailSettings: Hashable, Sendable {
    /// `smtp://HOST:PORT` or `smtps://HOST:PORT`.
    public var url: String
    /// The server is on the node's machine, so `smtp` needs no TLS.
    public var isLoopback: Bool
    /// The sender of all mails, a valid `EmailAddress`.
    public var from: String
    /// Nil if the server needs no log-in. The password is in the secret file `mail`.
    public var user: String?

    public init(url: String, isLoopback: Bool = false, from: String, user: String? = nil) {
        self.url = url
        self.isLoopback = isLoopback
        self.from = from
        self.user = user
    }
}
