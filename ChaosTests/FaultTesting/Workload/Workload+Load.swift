import Base
import ChatWire
import ClientCore

/// A load whose rate the caller sets. Its messages are in the history like all others, and the
/// sessions retry them until they are acknowledged.
extension Workload {
    /// The messages of the client's session that are not acknowledged yet.
    public func waitingSendsCount(of client: Int) -> Int { clients[client].waitingSends.count }

    /// Sends a short text to a direct chat of the client, however many messages wait already. A
    /// client without a direct chat opens one instead.
    public mutating func sendToDirectChat(_ client: Int, _ world: inout some ClientWorld) {
        guard let user = clients[client].user, clients[client].session != nil else { return }
        defer { scheduleWake(client, &world) }
        guard let chat = history.directs.first(where: { $0.by == user })?.chat else {
            return openDirectChat(client, &world)
        }
        let id: ClientMessageID = clients[client].makeMessageID(at: world.now)
        let text: String = "\(clients[client].name) \(history.sends.count)"
        clients[client].waitingSends[id] = history.begin(
            History.Send(
                client: client, user: user, chat: chat, id: id, text: text, invoked: world.now))
        chooseMentions(for: id)
        send(draft(id, text), to: chat, client, &world)
    }

    /// From their next connection on, sessions try only these nodes.
    public mutating func limitSessions(to nodes: [Int], in world: some ClientWorld) {
        let addresses: [ServerAddress] = nodes.map(world.address)
        for client in clients.indices { clients[client].session?.replaceNodes(addresses) }
    }

    private mutating func openDirectChat(_ client: Int, _ world: inout some ClientWorld) {
        guard clients[client].isIdle, let other = users[(client + 1) % users.count] else { return }
        history.changes.append(
            History.Change(client: client, kind: .create, chat: nil, invoked: world.now))
        clients[client].queuedRequests.append(
            .create(.direct(with: other), change: history.changes.count - 1))
        wake(client, at: world.now, &world)
    }
}
