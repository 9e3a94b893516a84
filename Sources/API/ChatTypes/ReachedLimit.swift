public import Base

/// A limit that refuses a request. Its description is the message of the refusal, such as
/// `limit of the chat reached: 100 members (chats.membersMaximum)`.
public struct ReachedLimit: Hashable, Sendable, CustomStringConvertible {
    /// Whose limit it is.
    public enum Holder: Hashable, Sendable {
        case caller
        /// A user other than the caller.
        case user(UserID)
        /// One of several users other than the caller.
        case anotherUser
        case bot
        case chat
        case attachment
        case request
        case connection
        /// The client's address.
        case address
        case node
        case cluster
    }

    private let holder: Holder
    private let value: Int
    private let unit: String
    private let setting: String?

    /// - Parameters:
    ///   - unit: what is counted, such as `members`.
    ///   - setting: the key with which operators change the value; nil if it is fixed.
    public init(of holder: Holder, _ value: Int, _ unit: String, setting: String? = nil) {
        self.holder = holder
        self.value = value
        self.unit = unit
        self.setting = setting
    }

    public var description: String {
        "limit of \(holderText) reached: \(value) \(unit)" + (setting.map { " (\($0))" } ?? "")
    }

    private var holderText: String {
        switch holder {
        case .caller: "the caller"
        case .user(let user): "user \(user.digits)"
        case .anotherUser: "another user"
        case .bot: "the bot"
        case .chat: "the chat"
        case .attachment: "the attachment"
        case .request: "a request"
        case .connection: "the connection"
        case .address: "the address"
        case .node: "the node"
        case .cluster: "the cluster"
        }
    }
}

extension [ReachedLimit] {
    /// The message of a refusal that any of these limits may have caused.
    public var message: String { map(\.description).joined(separator: ", or ") }
}
