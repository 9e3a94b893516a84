import Base
import ChatWire
import SystemIO

/// Measures what phones cause besides messages: `sync` frames, which ask for the chats that have
/// changed, and notifications while they are offline. The two are measured one after the other, to
/// separate their CPU times.
struct PhoneDay {
    /// Each user's chats with offline users, in addition to the one chat with a connected user.
    static let absentChatsPerUser = 19
    private static let timeout: Duration = .seconds(60)

    private let settings: MessengerSettings
    private let servers: ServerProcesses
    private var hook: NotificationHook?
    /// For each user, the cursor from the last sync.
    private var cursors: [Bytes?]
    /// When each unanswered sync was sent, by the id of its frame.
    private var syncs: [Int64: Instant] = [:]
    private var syncTimes = Histogram()
    /// The chats that syncs have listed.
    private var rowsCount = 0
    private var figures: [String: Double] = [:]

    init(_ settings: MessengerSettings, _ servers: ServerProcesses) throws(BenchFailure) {
        (self.settings, self.servers) = (settings, servers)
        cursors = Array(repeating: nil, count: settings.connections)
        if let port = settings.hookPort { hook = try NotificationHook(port: port) }
    }

    mutating func measure(with load: inout LoadRun) throws(BenchFailure) -> [String: Double] {
        load.pingAt = SystemClock.instant()
        try measureSyncs(&load)
        if hook != nil { try measureNotifications(&load) }
        return figures
    }

    private mutating func measureSyncs(_ load: inout LoadRun) throws(BenchFailure) {
        // Each user's first sync lists all chats, so it is not measured.
        try sync(count: settings.connections, &load)
        (syncTimes, rowsCount) = (Histogram(), 0)
        let count = settings.messagesCount(inSeconds: settings.seconds)
        let before = servers.threadTimes()
        try sync(count: count, &load)
        guard rowsCount == 0 else {
            throw .answer("syncs have listed \(rowsCount) unchanged chats")
        }
        if let used = servers.threadTimes(since: before) {
            figures["sync_cpu_us"] = used.microseconds / Double(count)
        }
        for (name, value) in BenchReport.percentiles(of: syncTimes, named: "sync_") {
            figures[name] = value
        }
    }

    private mutating func sync(count: Int, _ load: inout LoadRun) throws(BenchFailure) {
        let start = SystemClock.instant()
        for number in 0..<count {
            try awaitTurn(number, since: start, &load)
            let (user, id) = (number % settings.connections, Int64(number))
            syncs[id] = SystemClock.instant()
            let frame = SyncFrame(id: .number(id), cursor: cursors[user])
            load.write(.sync(frame), on: load.connections[user])
            load.flush(load.connections[user])
        }
        try wait(&load, orFail: "not every sync was answered") { $0.syncs.isEmpty }
    }

    /// Each message goes to another chat, since the messages of one chat share a notification.
    private mutating func measureNotifications(_ load: inout LoadRun) throws(BenchFailure) {
        let chats = load.population.conversations.indices
            .suffix(Self.absentChatsPerUser * settings.connections)
            .prefix(settings.messagesCount(inSeconds: settings.seconds))
        let (start, before) = (SystemClock.instant(), servers.threadTimes())
        // Each message must cause a notification with a badge, the user's unread count.
        let wantedCount = (hook?.badgesCount ?? 0) + chats.count
        for (number, chat) in chats.enumerated() {
            try awaitTurn(number, since: start, &load)
            let connection = load.connections[load.population.conversations[chat].sender]
            load.sendNew(to: chat, on: connection, at: SystemClock.instant())
            load.flush(connection)
        }
        let complaint = "notifications or badges are missing. Does a hook post to --hook-port?"
        try wait(&load, orFail: complaint) { $0.hook?.badgesCount ?? 0 >= wantedCount }
        if let used = servers.threadTimes(since: before) {
            figures["notified_cpu_us"] = used.microseconds / Double(chats.count)
        }
    }

    /// Waits until operation `number` is due, at the rate of `settings`.
    private mutating func awaitTurn(
        _ number: Int, since start: Instant, _ load: inout LoadRun
    ) throws(BenchFailure) {
        let due = start + .seconds(Double(number) / settings.rate)
        while SystemClock.instant() < due { try receive(&load) }
    }

    private mutating func wait(
        _ load: inout LoadRun, orFail complaint: String, until isDone: (Self) -> Bool
    ) throws(BenchFailure) {
        let end = SystemClock.instant() + Self.timeout
        while !isDone(self) {
            guard SystemClock.instant() < end else { throw .answer(complaint) }
            try receive(&load)
        }
    }

    private mutating func receive(_ load: inout LoadRun) throws(BenchFailure) {
        try load.turn(timeout: .milliseconds(1))
        try hook?.serve()
        for arrival in exchange(&load.arrivals, with: []) ?? [] {
            guard case .frame(.ok(.number(let id), .conversations(let page))) = arrival.found,
                let sentAt = syncs.removeValue(forKey: id)
            else { continue }
            cursors[arrival.connection] = page.cursor
            rowsCount += page.chats.count
            syncTimes.record(microseconds: LoadRun.microseconds(arrival.time - sentAt))
        }
    }
}
