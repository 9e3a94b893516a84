import Base
import ChatWire
import FaultTesting
import HTTPWire

// The episode in which log-ins end.

extension Thefts {
    /// How the ended log-ins try to get messages. A user with an open socket gets no notification,
    /// so an episode uses only one of the two ways.
    enum Listening { case sockets, push }

    /// A thief who knows the password logs in on the owner's device. The owner also has a tablet.
    mutating func endLogIns(listeningOn listening: Listening) throws(Violation) {
        if sender == nil { sender = try newAccount() }
        guard let sender, var owner = try newAccount(),
            let thief = try submit(.logIn(to: owner, on: owner.logIn.device))?.logIn,
            let tablet = try submit(.logIn(to: owner))?.logIn
        else { return }
        if random.chance(0.5), try !refresh(&owner.logIn) { return }
        // The owner opens the chat. If the sender did, it would be a chat request, which causes
        // only one notification.
        let opened = try call(Request.openChat(with: sender.user).with(owner.logIn.token))
        let chat = try decode(opened, ConversationAnswer.init(decoding:)).chat

        var others = [thief, tablet]
        defer { cluster.closeTheftSockets() }
        for logIn in others { try listen(on: listening, as: logIn) }
        try alarm(owner, in: chat, from: sender)
        // Notifications wait for some seconds, by which time most log-ins have ended. So after the
        // faults the tablet stays logged in, to show that notifications arrive at all.
        let sparesTablet = listening == .push && world.faultsEnded != nil
        try endSome(of: &others, for: owner, way: sparesTablet ? 0 : random.below(7))
        for logIn in others + [owner.logIn] {
            try race(Array(repeating: .use(logIn), count: world.nodesCount))
        }
        try alarm(owner, in: chat, from: sender)
        try race(others.map { .refresh($0) } + [.list(by: owner.logIn)])
    }

    private mutating func listen(on listening: Listening, as logIn: LogIn) throws(Violation) {
        switch listening {
        case .sockets:
            let node = chooseNode()
            cluster.openTheftSocket(of: logIn, to: node)
            pass(nanoseconds: 30 * Nanoseconds.millisecond)
        case .push:
            let token = newName("push")
            try submit(
                Order(
                    .registerPush(token: token), "PUT /v1/devices/\(logIn.device.digits)/push",
                    ["provider": "pager", "token": .text(token)], by: logIn))
        }
    }

    /// Sends the owner a message, and gives its frames a moment.
    private mutating func alarm(
        _ owner: Account, in chat: ChatID, from sender: Account
    ) throws(Violation) {
        let text = newName("alarm")
        let id = ClientMessageID(time: world.wall, random: (random.next(), random.next()))
        var order = Order(
            AccountCall(.post(text: text), of: owner.user),
            "POST /v1/chats/\(chat.digits)/messages",
            ["client_id": .text(id.description), "text": .text(text)])
        order.token = sender.logIn.token
        try submit(order)
        pass(nanoseconds: 50 * Nanoseconds.millisecond)
    }

    /// Ends the thief's log-in, which is the first of `others`, in one of six ways. Most ways end
    /// the tablet's log-in too.
    private mutating func endSome(of others: inout [LogIn], for owner: Account, way: Int)
        throws(Violation)
    {
        switch way {
        case 0: try submit(.end(others[0], by: owner.logIn).proven(by: owner))
        case 1: try submit(.endOthers(by: owner.logIn).proven(by: owner))
        case 2:
            let copy = others[0]
            guard try refresh(&others[0]), try refresh(&others[0]) else { return }
            try submit(.refresh(copy, as: .reuseRefresh))
        case 3: _ = try enableFactor(of: owner)
        case 4:
            guard try succeeds(.setAddress(newAddress(), by: owner.logIn).proven(by: owner)),
                let code = try resetCode(of: owner)
            else { return }
            try submit(.reset(owner, to: newName("next password"), with: code))
        default:
            // The thief logs in once more while the password changes.
            let change = Order.changePassword(of: owner, to: newName("next password"))
            let answers = try race([change, .logIn(to: owner, on: owner.logIn.device)])
            if let late = answers[1]?.logIn { others.append(late) }
        }
    }
}
