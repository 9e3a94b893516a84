import Base
import ClientCore
import SystemIO

/// One user's device: the client, its socket, and its next message.
struct Device {
    let user: UserID
    let token: Bytes
    /// The user's chats; the last one is the largest.
    var chats: [ChatID] = []
    var client: ChatClientInstance
    /// The current connection: the client's id for it, and its key in `Sockets`.
    var socket: (id: ConnectionID, key: UInt64)?
    /// The node of the current or last connection; nil before the first one.
    var node: NodeID?
    /// Why the last connection ended.
    var disconnectionCause = Reconnection.Cause.lost
    /// When the last connection ended; nil while connected, and before the first connection.
    var disconnectedSince: Instant?
    /// When to send the next message.
    var sendAt = Instant(nanoseconds: 0)
    /// The index of the unanswered message in `ClusterRun.messages`.
    var inFlight: Int?
    var disconnectionsCount = 0

    init(user: UserID, token: Bytes, client: ChatClientInstance) {
        self.user = user
        self.token = token
        self.client = client
    }

    /// Client settings with shorter delays than for people, because nodes are killed.
    static func settings(
        _ nodes: [ServerAddress], home: ServerAddress?, token: Bytes
    ) -> ChatClientSettings {
        var settings = ChatClientSettings(nodes: nodes, token: token)
        settings.home = home
        settings.following = .fromBeginning
        settings.sendsOutstandingMaximum = 1
        settings.backoffMaximum = .milliseconds(500)
        return settings
    }
}
