import Base
import ChatWire

/// A server key. Each has a bot of its own.
struct WorkloadKey: Sendable {
    enum State: Sendable { case creating, valid, revoking, ended }

    let bot: String
    let text: Bytes
    var id = JSONValue.null
    var state = State.creating
}

/// Server keys: their creation and revocation on the admin port, and calls with them.
extension Workload {
    /// Only this many keys are valid at a time, so that each key is in use when it is revoked.
    private static let liveKeysCount = 3

    mutating func useKeys(_ client: Int, _ world: inout some ClientWorld) {
        let recent = keys.indices.suffix(4 * Self.liveKeysCount)
        let live = keys.indices.filter { keys[$0].state != .ended }
        guard live.count >= Self.liveKeysCount else { return createKey(client) }
        let valid = live.filter { keys[$0].state == .valid }
        let known = recent.filter { keys[$0].state == .ended }
        let used = live.filter { keys[$0].state != .creating }
        switch clients[client].random.below(100) {
        case 0..<8 where !valid.isEmpty:
            revokeKey(clients[client].random.choice(of: valid), client)
        case 8..<20 where !known.isEmpty:
            call(withKey: clients[client].random.choice(of: known), client, &world)
        case 20..<55 where clients[client].kept != nil: repeatKeptRequest(client)
        default:
            guard !used.isEmpty else { return }
            call(withKey: clients[client].random.choice(of: used), client, &world)
        }
    }

    private mutating func createKey(_ client: Int) {
        let secret = Bytes((0..<32).map { _ in UInt8(clients[client].random.below(256)) })
        let key = WorkloadKey(
            bot: "bot-\(keys.count + 1)", text: Bytes("rk_" + Base64URL.encode(secret)))
        let rights: JSONValue = clients[client].random.chance(0.7) ? ["read", "write"] : ["write"]
        let hash = HexDigits.encode(SHA256.hash(key.text))
        let body: JSONValue = ["name": .text(key.bot), "hash": .text(hash), "may": rights]
        let request = AccessRequest(
            operation: .createKey, key: key.bot, subject: keys.count,
            route: APIRoute("POST", "/admin/v1/keys"), body: body.encoded(),
            input: ["may": rights], credential: .admin)
        keys.append(key)
        clients[client].queuedRequests.append(.access(request))
    }

    /// Revokes the key by its id, or as one of all keys of its bot.
    private mutating func revokeKey(_ key: Int, _ client: Int) {
        var body: JSONObject = ["name": .text(keys[key].bot)]
        if clients[client].random.chance(0.3) { body.set("key", to: keys[key].id) }
        keys[key].state = .revoking
        let request = AccessRequest(
            operation: .revokeKey, key: keys[key].bot, subject: key,
            route: APIRoute("POST", "/admin/v1/keys/revoke"),
            body: JSONValue.object(body).encoded(),
            input: body, credential: .admin)
        clients[client].queuedRequests.append(.access(request))
    }

    private mutating func call(withKey key: Int, _ client: Int, _ world: inout some ClientWorld) {
        guard let user = clients[client].user else { return }
        func request(_ operation: AccessOperation, _ route: APIRoute) -> AccessRequest {
            let isBot = operation == .readAsBot
            return AccessRequest(
                operation: operation, key: keys[key].bot, subject: key, route: route,
                input: isBot ? JSONObject() : ["user": .text(user.digits)],
                credential: .key(keys[key].text, onBehalfOf: isBot ? nil : user))
        }
        var chosen = request(.readAsBot, .ownUser)
        switch clients[client].random.below(3) {
        case 0: break
        case 1: chosen = request(.readOnBehalf, .chats(cursor: nil, limit: 1))
        default:
            guard let chat = chooseChat(client), let (draft, send) = draft(client, chat, &world)
            else { break }
            chosen = request(.sendOnBehalf, .postMessage(chat))
            (chosen.body, chosen.send) = (draft.encoded(), send)
        }
        clients[client].queuedRequests.append(.access(chosen))
    }

    private mutating func repeatKeptRequest(_ client: Int) {
        guard var request = clients[client].kept?.request else { return }
        request.call = nil
        clients[client].queuedRequests.append(.access(request))
    }

    /// - Parameter answer: nil for a refusal.
    mutating func keyChanged(
        _ request: AccessRequest, to answer: JSONValue?, _ world: inout some ClientWorld
    ) {
        if request.operation == .createKey, let id = answer?["key"] {
            (keys[request.subject].id, keys[request.subject].state) = (id, .valid)
            return
        }
        keys[request.subject].state = .ended
        // Try the revoked key at once on the connections where a node has accepted it, and may have
        // cached it.
        for client in clients.indices where clients[client].kept?.request.key == request.key {
            if alert(client, &world) { repeatKeptRequest(client) }
        }
    }
}
