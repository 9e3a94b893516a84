public import ChatWire

/// Where a `RookeryClient` finds the cluster, and where it keeps its log-in and its data.
public struct ClientOptions: Sendable {
    /// Addresses of nodes, such as `https://chat.example`. One is enough, because that node tells
    /// the client of others.
    public var urls: [String]
    /// A PEM file with the certificate authorities to trust. With nil, those of the system or of
    /// `SSL_CERT_FILE` are trusted. Only the library's own transport on Linux reads the file.
    public var authorityFile: String?
    /// Called after the log-in, and again whenever its refresh token is replaced. Store the `Login`
    /// each time, because `RookeryClient.resume` works only with the newest one.
    public var saveLogin: (@Sendable (Login) -> Void)?
    /// Which delivery and read receipts arrive in chats with more than 32 members. `.summary` is
    /// enough to show that somebody has received or read a message, and costs the cluster far less.
    public var receipts = ReceiptMode.each
    /// Opens the connections; nil for the library's own, on Linux and Apple's systems.
    public var transport: (any ClientTransport)?
    /// The path of a folder for unsent messages, the list of chats and their newest messages.
    /// Several users may have the same folder, but each cluster needs its own. With nil, nothing is
    /// stored.
    public var folder: String?
    /// Gets a sentence for the app's log when a file of `folder` is damaged, or cannot be written
    /// in the background. The client goes on.
    public var reportFolderProblem: (@Sendable (String) -> Void)?

    public init(urls: [String]) { self.urls = urls }
}

/// Lets a device connect again without the password. Keep it as secret as a password.
public struct Login: Codable, Hashable, Sendable {
    private let userNumber: UInt64
    private let deviceNumber: UInt64
    var refreshToken: String

    public var user: UserID { UserID(rawValue: userNumber) }
    public var device: DeviceID { DeviceID(rawValue: deviceNumber) }

    init(_ answer: SessionAnswer) {
        userNumber = answer.user.rawValue
        deviceNumber = answer.device.rawValue
        refreshToken = answer.refresh?.text ?? ""
    }
}
