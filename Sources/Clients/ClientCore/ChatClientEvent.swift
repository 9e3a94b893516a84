public import Base
public import ChatWire

/// An event on a client's connection.
public enum ChatClientEvent: Sendable {
    case connected(ConnectionID)
    case received(ConnectionID, Bytes)
    /// The other side closed the connection, or it failed or could not be opened.
    case closed(ConnectionID)
}

/// What the client's shell must do, in array order.
public enum ChatClientDirective: Hashable, Sendable {
    /// Open a connection; `connected` or `closed` must follow.
    case connect(ConnectionID, ServerAddress)
    case send(ConnectionID, Bytes)
    /// Close the connection once all bytes are sent. The client ignores its later events.
    case close(ConnectionID)
    /// Pass a report to the application.
    case report(ChatClientReport)
}

/// What the client reports to the application.
public enum ChatClientReport: Hashable, Sendable {
    /// A session has begun, or was resumed.
    case welcomed(Welcome)
    /// The connection ended. The client opens another one.
    case disconnected(Disconnection)
    /// The connection ended. The client opens no other one.
    case stopped(Disconnection)
    /// A majority of the replicas has stored the message. Reported once for each message, unless it
    /// is refused.
    case acknowledged(ClientMessageID, chat: ChatID, SendReceipt)
    /// The cluster rejects the message for good. Reported instead of `acknowledged`.
    case refused(ClientMessageID, chat: ChatID, ErrorReport)
    /// The next entry of its chat.
    case entry(EntryFrame)
    /// The chat's entries after `after`, up to `upTo`, are not reported, because the user may not
    /// read them.
    case skipped(ChatID, after: SequenceNumber, upTo: SequenceNumber)
    /// All entries that were known to be missing have been reported.
    case caughtUp
    /// The user is no longer a member of the chat.
    case left(ChatID)
    /// The user was added to a chat or removed, has read it, or has changed its settings.
    case changed(ConversationChange)
    case receipt(Receipt)
    /// The presence of users that `watch` has named.
    case presence([Presence])
    /// A frame that the client passes on unchanged: typing, a signal (app-defined data), the
    /// refusal of either, or a change of the user's friends, account or key-value data.
    case notice(ServerFrame)
}

/// Why a connection ended.
public enum Disconnection: Hashable, Sendable {
    /// The node accepted no connection.
    case unreachable
    /// The connection broke.
    case lost
    /// The node did not answer in time.
    case timedOut
    /// The node violated the protocol.
    case malformed
    /// The node does not serve clients now.
    case unavailable
    /// The node asked the client to leave.
    case goneAway(Goaway.Reason)
    case closed(code: UInt16)
    case refused(ErrorReport)
    /// The application stopped the client.
    case stopped
}
