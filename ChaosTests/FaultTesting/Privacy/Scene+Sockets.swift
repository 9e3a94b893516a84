import Base

/// The sockets of a scene. One that breaks stays closed until the script connects again.
extension Scene {
    /// Attempts to connect are limited, because a deleted or disabled user never gets `welcome`.
    private static let triesMaximum = 5
    private static let pingInterval = 3 * Nanoseconds.second

    /// Sends the frame of a deed, or connects if the deed has none.
    mutating func useSocket(_ deed: Deed, _ frame: JSONValue?, _ world: inout some ClientWorld) {
        let isOpen = sockets[deed.user] != nil
        if let frame, isOpen {
            record.deeds.append(deed)
            send(frame, as: deed.user, &world)
        } else if frame == nil, !isOpen {
            record.deeds.append(deed)
            connecting = (deed.user, Self.triesMaximum)
            connectAgain(&world)
        }
    }

    mutating func connectAgain(_ world: inout some ClientWorld) {
        guard let (user, triesLeft) = connecting else { return }
        closeSocket(of: user, &world)
        guard triesLeft > 0 else {
            connecting = nil
            return rest(&world)
        }
        connecting = (user, triesLeft - 1)
        let shared = sharesNode ? Role.allCases.compactMap { sockets[$0]?.node }.first : nil
        let wanted = triesLeft == Self.triesMaximum ? sessions[user]?.node ?? shared : nil
        let socket = SceneSocket(nextConnection(), to: wanted ?? random.below(world.nodesCount))
        sockets[user] = socket
        wake(after: Self.answerTimeout, &world)
        world.dial(ClientConnection(client, .session, socket.connection), to: socket.node)
    }

    mutating func closeSocket(of user: Role, _ world: inout some ClientWorld) {
        guard let socket = sockets.removeValue(forKey: user) else { return }
        world.close(ClientConnection(client, .session, socket.connection))
    }

    mutating func keepSocketsAlive(_ world: inout some ClientWorld) {
        for user in Role.allCases {
            guard let last = sockets[user]?.lastSent,
                last.advanced(by: Self.pingInterval) < world.now
            else { continue }
            send(["op": "ping", "push": .integer(sessions[user]?.lastPush ?? 0)], as: user, &world)
        }
    }

    mutating func deliverToSocket(_ delivery: ClientDelivery, _ world: inout some ClientWorld) {
        let owner = Role.allCases.first { sockets[$0]?.connection == delivery.connection.id }
        guard let user = owner else { return }
        switch delivery.event {
        case .connected: world.send(SceneSocket.upgradeRequest, over: delivery.connection)
        case .closed:
            sockets[user] = nil
            if connecting?.user == user { wake(after: 200 * Nanoseconds.millisecond, &world) }
        case .received(let bytes):
            do {
                for frame in try sockets[user]?.receive(bytes) ?? [] { take(frame, user, &world) }
            } catch {
                violations.append(Violation("AnswersAreWellFormed", "a frame of a scene: \(error)"))
            }
            while let pong = sockets[user]?.pongs.popLast() {
                world.send(pong, over: delivery.connection)
            }
            greet(as: user, &world)
        }
    }

    private mutating func greet(as user: Role, _ world: inout some ClientWorld) {
        guard let socket = sockets[user], socket.isUpgraded, socket.greeted == nil else { return }
        let token = record.accessToken(of: user, on: 0) ?? ""
        var hello: JSONObject = ["op": "hello", "id": 1, "token": .text(token)]
        if let session = sessions[user], session.node == socket.node {
            hello.set("resume", to: ["session": session.id, "push": .integer(session.lastPush)])
        }
        sockets[user]?.greeted = world.now
        send(.object(hello), as: user, &world)
    }

    private mutating func take(_ frame: JSONValue, _ user: Role, _ world: inout some ClientWorld) {
        guard let socket = sockets[user], let greeted = socket.greeted else { return }
        world.recordLine(
            "scene \(record.number): \(user) gets from n\(socket.node + 1) \(frame.json)")
        if frame["op"]?.string == "welcome", let id = frame["session"] {
            let isResumed = frame["resumed"]?.bool == true
            sockets[user]?.isResumed = isResumed
            if !isResumed { sessions[user] = Session(id: id, node: socket.node) }
            connecting = nil
            return rest(&world)
        }
        if let push = frame["push"]?.integer { sessions[user]?.lastPush = push }
        record.frames.append(
            SceneRecord.Frame(
                frame, to: user, from: socket.node, isResumed: socket.isResumed == true,
                times: greeted...world.now))
    }

    private mutating func send(_ frame: JSONValue, as user: Role, _ world: inout some ClientWorld) {
        guard let socket = sockets[user] else { return }
        sockets[user]?.lastSent = world.now
        world.send(
            SceneSocket.encode(frame), over: ClientConnection(client, .session, socket.connection))
    }
}
