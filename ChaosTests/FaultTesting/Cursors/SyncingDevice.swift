public import Base
import ChatWire
import HTTPWire

/// A device without a socket that calls `sync` while its user's chats, relations and settings
/// change. `CursorsConverge` judges what it is told.
///
/// A wrong row would go unnoticed if the next change of its chat replaced it. So the script pauses
/// after every few changes, until the device's rows equal a freshly fetched list or the time for
/// that is over.
public struct SyncingDevice<World: RecordingWorld>: Caller {
    /// The raw value is the index in `people`.
    private enum Role: Int, CaseIterable {
        /// The user of the device.
        case member
        /// Removes and adds the member.
        case owner
        /// Writes messages, and is blocked at times.
        case writer
    }

    private static var chatsCount: Int { 3 }
    /// A page of this size has all rows.
    private static var wholePage: Int { 50 }
    /// How long the rows may still differ after the faults. Delayed commands, including the
    /// cross-partition commands between membership groups, need time to arrive.
    private static var convergenceSeconds: Int64 { 10 }
    private static var silenceSecondsMaximum: Int64 { 40 }

    public var world: World
    public var random: SeededRandom
    /// How often the device had the rows of a fresh list.
    public private(set) var convergedCount: Int = 0
    private var people: [Person] = []
    private var chats: [ChatID] = []
    private var stored: StoredList = StoredList()

    public var answerTimeout: Int64 { 3 * Nanoseconds.second }

    public init(_ world: consuming World, chance: Chance) {
        random = chance.stream(.nemesis, member: 61)
        self.world = world
    }

    public mutating func chooseNode() -> Int { chooseServingNode() }

    public mutating func run() throws(Violation) {
        for role in Role.allCases { people.append(try register("cursors-\(role.rawValue)")) }
        let members: [UserID] = [self[.member].user, self[.writer].user]
        for number in 0..<Self.chatsCount {
            // With the key, retries create no further chats. `syncToEnd` relies on their number.
            let request: Request = .createGroup(with: members, key: "cursors-\(number)")
            let response: HTTPResponse = try call(request, as: self[.owner])
            chats.append(try decode(response, ConversationAnswer.init(decoding:)).chat)
        }
        while try converges(), world.faultsEnded == nil {
            try changeRow()
            try syncDuringChange()
        }
    }

    private subscript(role: Role) -> Person { people[role.rawValue] }

    // MARK: Lists

    /// Changes a chat while a `sync` is under way. The node reads the account first and the message
    /// groups afterwards. On a slow link, a change through another node fits between the two reads.
    private mutating func syncDuringChange() throws(Violation) {
        let (began, node, timeout) = (world.now, chooseNode(), answerTimeout)
        let open: World.OpenRequest = world.open(nextSync(), at: node, within: timeout)
        pass(nanoseconds: random.delay(around: 30 * Nanoseconds.millisecond))
        if random.chance(0.6) { try changeMembership() } else { try changeRow() }
        guard let response = world.response(to: open), response.isDefinite else { return }
        _ = try apply(response, since: began)
    }

    /// Syncs until the device's rows equal a fresh list or the time is over, and records that list
    /// for the checker. Returns whether they are equal.
    private mutating func converges() throws(Violation) -> Bool {
        let began: WorldTime = world.now
        repeat {
            let hasAllGroups: Bool = try syncToEnd()
            let asked: WorldTime = world.now
            let request: Request = Request(APIRoute.chats(cursor: nil, limit: Self.wholePage))
            let response: HTTPResponse = try call(request, as: self[.member])
            let fresh: ConversationPage = try decode(response, ConversationPage.init(decoding:))
            let isEqual: Bool = stored.difference(from: fresh) == nil
            let isLate: Bool = hasAllGroups && hasWaited(Self.convergenceSeconds, since: began)
            if fresh.unreadTotal != nil, isEqual || isLate {
                try record(.freshList, response, since: asked)
                if isEqual { convergedCount += 1 }
                return isEqual
            }
            pass(nanoseconds: 300 * Nanoseconds.millisecond)
        } while !hasWaited(Self.silenceSecondsMaximum, since: began) && step()
        throw Violation("WorkCompletes", "chat lists leave out a group:" + world.unfinished)
    }

    /// Whether `seconds` have passed since `began`. Only the time without faults counts.
    private func hasWaited(_ seconds: Int64, since began: WorldTime) -> Bool {
        guard let ended = world.faultsEnded else { return false }
        return world.now > max(began, ended).advanced(by: seconds * Nanoseconds.second)
    }

    /// Applies all pages of `sync`. Returns whether all message groups have answered, which a page
    /// shows by having totals.
    private mutating func syncToEnd() throws(Violation) -> Bool {
        var hasAllGroups: Bool = true
        for _ in 0...Self.chatsCount {
            let began: WorldTime = world.now
            let page: ConversationPage = try apply(try call(nextSync()), since: began)
            if page.unreadTotal == nil { hasAllGroups = false }
            if page.isDone { return hasAllGroups }
        }
        throw Violation("WorkCompletes", "a list has more pages than chats")
    }

    private mutating func nextSync() -> Request {
        let limit: Int = random.choice(of: [1, 2, Self.wholePage, Self.wholePage])
        return Request(APIRoute.chats(cursor: stored.cursor, limit: limit))
            .with(self[.member].session.token)
    }

    private mutating func apply(_ response: HTTPResponse, since began: WorldTime) throws(Violation)
        -> ConversationPage
    {
        let page: ConversationPage = try decode(response, ConversationPage.init(decoding:))
        world.recordLine("sync has the rows of \(page.chats.map(\.chat)), and \(page.changes)")
        stored.apply(page)
        try record(.sync, response, since: began)
        return page
    }

    private mutating func record(
        _ kind: CursorsConverge.Kind, _ response: HTTPResponse, since began: WorldTime
    ) throws(Violation) {
        do throws(JSONFailure) {
            let page: JSONValue = try JSONValue.parse(response.body)
            world.record(CursorsConverge.call(kind, page: page, during: began...world.now))
        } catch {
            throw Violation("AnswersAreWellFormed", "a chat list: \(error)")
        }
    }

    // MARK: Changes

    private mutating func changeMembership() throws(Violation) {
        let (chat, member) = (random.choice(of: chats), self[.member].user)
        let removal: Request = Request(.remove(member, from: chat, change: 0))
        let addition: Request = Request(.add(member, to: chat, change: 0))
        guard stored.rows[chat] != nil else { return try ask(addition, by: .owner) }
        switch random.below(3) {
        case 0: try ask(removal, by: .owner)
        case 1:
            try ask(removal, by: .owner)
            try ask(addition, by: .owner)
        default:
            // The addition may be decided before the message group has applied the removal.
            let (node, token) = (chooseNode(), self[.owner].session.token)
            _ = attempt([(removal.with(token), node), (addition.with(token), node)])
        }
    }

    /// Changes what a row shows: its messages, its counts or its settings.
    private mutating func changeRow() throws(Violation) {
        let (chat, writer) = (random.choice(of: chats), self[.writer].user)
        guard let row = stored.rows[chat] else { return }
        switch random.below(12) {
        case 0..<4: try ask(post("hello", to: chat), by: random.chance(0.7) ? .writer : .owner)
        case 4: try ask(Request(.block(writer, block: 0)), by: .member)
        case 5:
            try ask(Request(.unblock(writer, block: 0)), by: .member)
            try ask(.befriend(writer), by: .member)
        case 6: try ask(Request(ChatRequest.accept(chat)), by: .member)
        default:
            let route = APIRoute("PUT", Bytes("/v1/chats/\(chat.rawValue)/settings"))
            try ask(Request(route, body: someSettings(for: row).encoded()), by: .member)
        }
    }

    private mutating func someSettings(for row: ConversationHead) -> SettingsRequest {
        var request: SettingsRequest = SettingsRequest()
        switch random.below(6) {
        case 0: request.isPinned = !row.settings.isPinned
        case 1: request.isArchived = !row.settings.isArchived
        case 2: request.notifiesMentionsOnly = !row.settings.notifiesMentionsOnly
        case 3:
            let tomorrow: WallTime = world.wall.adding(milliseconds: 86_400_000)
            request.mutedUntil =
                row.settings.mutedUntil == nil ? tomorrow : WallTime(milliseconds: 0)
        default: request.hiddenThrough = row.settings.hiddenThrough == row.head ? .zero : row.head
        }
        return request
    }

    /// Makes a change. It may get 404 because the member was removed, or 409 because an earlier
    /// attempt has already made the change.
    private mutating func ask(_ request: Request, by role: Role) throws(Violation) {
        let response: HTTPResponse = try call(request, as: self[role])
        if ![404, 409].contains(response.status) { _ = try decode(response) { $0 } }
    }
}
