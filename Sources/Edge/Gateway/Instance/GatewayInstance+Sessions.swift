import Base
import ChatWire
import ClientOperations
import ClusterRequests
import Credentials
import MembershipWire
import Settings

// The start of a session, from the client's frame `hello` to the server's `welcome`. In between,
// the session waits until the other nodes know of its user. Then the node checks the client's
// *cursor*, which says what the client has fetched so far. `welcome` tells the client whether it is
// *behind*, and must fetch more.
extension GatewayInstance {
    /// Handles `hello`: authenticates the user and adds a session.
    mutating func greet(_ connection: ConnectionID, _ hello: Hello) {
        if let key = ServerKeyToken(text: hello.token) {
            return greet(connection, hello, withKey: key)
        }
        switch logIns.verify(hello.token, at: now.wall) {
        case .failure(let report):
            let code: ClientCloseCode = report.code == .notReady ? .restart : .authenticationFailed
            return closeSocket(connection, code, after: report, id: hello.id)
        case .success(let token): greet(connection, hello, with: token)
        }
    }

    mutating func greet(_ connection: ConnectionID, _ hello: Hello, with token: AccessToken) {
        let identity = Identity(token)
        guard hello.device == nil || hello.device == identity.device else {
            return closeSocket(
                connection, .authenticationFailed, after: .tokenRequired, id: hello.id)
        }
        if case .malformed = hello.resume { return closeSocket(connection, .resumeLost) }
        let joining = SocketSession.Joining(
            id: hello.id, since: now.monotonic, cursor: hello.cursor)
        sockets[connection]?.join(
            joining, home: homes.node(of: identity.user))
        connections.update(connection) { $0.identity = identity }
        if hello.receipts == .summary { receipts.sessions.beginSummaries(on: connection) }
        // A token without an epoch stands for a server key, which does not expire. The limit of a
        // year avoids an overflow.
        if token.epoch != nil {
            let left = token.expires.milliseconds - now.wall.milliseconds
            sockets[connection]?.tokenExpiresAt =
                now.monotonic + .milliseconds(min(left, 365 * 86_400_000))
        }
        if case .from = hello.resume {
            traffic.reconnects += 1
        } else if hello.cursor != nil {
            traffic.reconnects += 1
        }
        if case .from(let session, let push) = hello.resume,
            resume(session, after: push, on: connection, cursor: hello.cursor)
        {
            return
        }
        guard hasRoomForSession(of: identity.user) else {
            counters.limited += 1
            let report = GatewayLimit.sessionsPerUser.report(settings)
            return closeSocket(connection, .rateLimited, after: report, id: hello.id)
        }
        addSession(ClientSessionID(on: node, random: random.next()), of: identity, on: connection)
        reschedule(connection)
        if let client = hello.client { record(client, on: identity.device, with: token) }
    }

    /// Stores the name and version of a device's app, but only if the token is new. That saves a
    /// command for most sessions. The data stays current, because devices get a new token every
    /// day.
    private mutating func record(
        _ client: ClientApp, on device: DeviceID, with token: AccessToken
    ) {
        let age = now.wall.milliseconds.subtractingReportingOverflow(token.issued.milliseconds)
        guard !age.overflow, age.partialValue < Self.newTokenMilliseconds else { return }
        let description = ClientDescription(name: client.name, version: client.version)
        let command = AccountCommand(token.user, .describeDevice(device, description))
        ask(.decide(.account(command)), .unanswered)
    }

    private static let newTokenMilliseconds: Int64 = 10 * 60_000

    /// Starts pushes to the session, and then checks whether anything has changed since the
    /// client's cursor. In this order, no entry falls between the check and the first push.
    mutating func beginReceiving(_ connection: ConnectionID) {
        guard case .joining(let joining)? = sockets[connection]?.stage else { return }
        sessions[connection]?.beginReceiving()
        guard let text = joining.cursor else {
            return welcome(connection, cursor: SyncCursor().encoded(), isBehind: nil)
        }
        guard let cursor = SyncCursor(decoding: text),
            let user = connections[connection]?.identity.user
        else { return welcome(connection, cursor: SyncCursor().encoded(), isBehind: true) }
        let request = ListRequest(
            user: user, since: cursor.headsPositions, before: nil, limit: 1)
        ask(.list(request), .join(connection))
    }

    /// Welcomes a session although a node or a replica group has not answered in time. The session
    /// later gets a `gap` for what it has missed.
    mutating func welcomeAnyway(_ connection: ConnectionID) {
        guard case .joining(let joining)? = sockets[connection]?.stage else { return }
        if let session = sessions[connection], !session.isReceiving {
            sessions[connection]?.beginReceiving()
            // Some nodes have not yet acknowledged that the user is connected here. So their
            // streams to this node may leave out the user's entries.
            if session.change > connected.knownThrough {
                announceBatch()
                gaps.beginUncertain(session.user, until: session.change, connected)
            }
        }
        let isValid = joining.cursor.map { SyncCursor(decoding: $0) != nil } ?? false
        welcome(
            connection, cursor: (isValid ? joining.cursor : nil) ?? SyncCursor().encoded(),
            isBehind: joining.cursor == nil ? nil : true)
    }

    /// Takes the answer to the check of the client's cursor, and sends `welcome`.
    mutating func joinChatsFound(_ answer: ClusterResponse, _ connection: ConnectionID) {
        guard case .joining(let joining)? = sockets[connection]?.stage, let text = joining.cursor,
            let cursor = SyncCursor(decoding: text)
        else { return }
        // `welcome` also tells the device how many of its MLS key packages are left.
        let left: [KeyPackageCount] =
            if case .list(let all) = answer { all.keyPackages } else { [] }
        // The client is up to date if all groups have answered, and nothing has changed in its
        // chats, its account or its list of chats (whose changes `stream` counts). Its cursor must
        // also be still valid, and not from the middle of a sync of several pages.
        guard case .list(let found) = answer, found.heads.isEmpty, found.missing.isEmpty,
            found.updates.isEmpty, !found.isOutdated,
            found.stream == cursor.stream, cursor.unfinished == nil
        else {
            // Also say "behind" if the query has failed: a needless sync is harmless.
            return welcome(connection, cursor: text, isBehind: true, keyPackages: left)
        }
        let next = SyncCursor(groups: cursor.raised(by: found), stream: found.stream)
        welcome(connection, cursor: next.encoded(), isBehind: false, keyPackages: left)
    }

    private mutating func welcome(
        _ connection: ConnectionID, cursor: Bytes, isBehind: Bool?,
        keyPackages: [KeyPackageCount] = []
    ) {
        sendWelcome(to: connection, cursor: cursor, as: .new(isBehind: isBehind, keyPackages))
        open(connection)
    }

    enum Beginning {
        case new(isBehind: Bool?, [KeyPackageCount])
        case resumed
    }

    mutating func sendWelcome(to connection: ConnectionID, cursor: Bytes, as beginning: Beginning) {
        guard let session = sessions[connection]?.id,
            case .joining(let joining)? = sockets[connection]?.stage,
            let identity = connections[connection]?.identity
        else { return }
        var welcome = Welcome(
            session: session, user: identity.user, device: identity.device,
            node: node, time: now.wall, cursor: cursor)
        welcome.id = joining.id
        welcome.ringEpoch = homes.epoch
        welcome.heartbeatMilliseconds = Int(settings.heartbeat.nanoseconds / 1_000_000)
        switch beginning {
        case .new(let isBehind, let keyPackages):
            welcome.isBehind = isBehind
            let own = keyPackages.first { $0.device == identity.device }
            welcome.keyPackagesCount = own.map { Int($0.oneTimeCount) }
        case .resumed: welcome.isResumed = true
        }
        welcome.version = Release.version
        welcome.others = homes.otherURLs(than: homes.urls[node] ?? "", for: identity.user)
        if settings.messagesPerSecond > 0 {
            welcome.limits.messagesPerSecond = settings.messagesPerSecond
            welcome.limits.messagesBurst = settings.messagesBurst
        }
        if settings.attachments.bytesMaximum > 0 {
            welcome.limits.attachmentBytes = settings.attachments.bytesMaximum
        }
        welcome.limits.textScalars = limits.textScalarsMaximum
        welcome.limits.chatMembers = limits.chatMembersMaximum
        send(.welcome(welcome), to: connection)
    }

    /// After `welcome`, pushes and requests may go on.
    mutating func open(_ connection: ConnectionID) {
        sockets[connection]?.open()
        connections.update(connection) { $0.isOpen = true }
        counters.sessions += 1
        if let user = connections[connection]?.identity.user { traffic.sessionOpened(of: user) }
        if isAway(connection) { traffic.sessionsAway += 1 }
        continueSending(connection)
        planRelocation(of: connection)
        reschedule(connection)
    }
}

extension ClientSessionID {
    /// The id contains the session's node, so any node can pass a long poll on to it.
    fileprivate init(on node: NodeID, random: UInt64) {
        self.init(rawValue: random << 16 | UInt64(node.rawValue))
    }

    var node: NodeID { NodeID(UInt16(truncatingIfNeeded: rawValue)) }
}
