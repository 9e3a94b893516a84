/// Short-lived information for the app, such as typing. Unlike the entries in a `ChatEvent`,
/// notices are not fetched again after a lost connection.
///
/// Later releases may add cases, so give your `switch` a `default`.
public enum ChatNotice: Hashable, Sendable {
    /// Hide the indicator also when a message of this user arrives, and after 6 seconds.
    case typing(chat: ChatID, user: UserID, isOn: Bool)
    /// App-defined data from another device. The cluster does not store it.
    case signal(Signal, from: UserID, device: DeviceID)
    case friend(UserID, FriendEvent)
    /// A value in the key-value data that the user's devices share has changed. Version 0 means
    /// that it was removed.
    case data(key: String, version: UInt64)
    /// Another log-in has begun, or has changed how the user logs in.
    case account(AccountEvent)
    /// The cluster has refused a `signal` or `setTyping` of this client.
    case refused(ErrorReport)
    /// A call such as `POST /v1/chats` has succeeded, but these fields have not taken effect.
    case ignored(fields: [String], call: String)
    /// The result of `RookeryClient.unsent(in:)` has changed for this chat.
    case unsent(chat: ChatID)
    /// The results of `storedChats()` and `storedHistory(of:)` may have changed.
    case folderUpdated

    init?(_ frame: ServerFrame) {
        switch frame {
        case .typing(let chat, let user, let isOn):
            self = .typing(chat: chat, user: user, isOn: isOn)
        case .signal(let signal, let user, let device):
            self = .signal(signal, from: user, device: device)
        case .change(_, .friend(let user, let event)): self = .friend(user, event)
        case .change(_, .data(let key, let version)): self = .data(key: key, version: version)
        case .account(let event): self = .account(event)
        // The node is about to close the socket, and the client then refreshes its token.
        case .error(_, let report) where report.code.status == 401: return nil
        case .error(_, let report): self = .refused(report)
        case .change(_, .chat), .welcome, .ok, .entry, .gap, .receipt, .presence, .goaway, .pong,
            .unknown:
            return nil
        }
    }
}
