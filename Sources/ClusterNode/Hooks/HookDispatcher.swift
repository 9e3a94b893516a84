import Base
import Gateway
import Messages
import Placement
import Settings

/// The readers of all hooks in the groups that this node leads. `hooks.md` describes them.
struct HookDispatcher: Sendable {
    /// What a reader of this group wants done. `handle` takes the result.
    struct Directive: Sendable {
        let request: RequestID
        let group: ReplicaGroupID
        let step: HookReader.Step
    }

    private struct Running: Sendable {
        var reader: HookReader
        /// Results of earlier requests are ignored.
        var request: RequestID?
        var deadline: Instant?
    }

    private let hooks: [HookSettings]
    private var groups: [ReplicaGroupID] = []
    private var running: [Running] = []
    private var lastRequest: UInt64 = 0
    private var directives = DirectiveQueue<Directive>()
    /// The node takes them with the directives.
    var observations: [Observation] = []

    init(_ hooks: [HookSettings]) { self.hooks = hooks }

    var isEmpty: Bool { hooks.isEmpty }
    var hasDirectives: Bool { !directives.isEmpty }
    mutating func takeDirectives() -> [Directive] { directives.take() }

    var nextDeadline: Instant? { running.indices.lazy.compactMap { running[$0].deadline }.min() }

    var readers: [HookReader] { running.map(\.reader) }

    /// For operators; one line for what several groups have in common.
    var problems: [String] { problems { _ in true } }
    var parked: [String] { problems { if case .parked = $0 { true } else { false } } }

    private func problems(where isWanted: (HookObservation) -> Bool) -> [String] {
        Set(
            readers.flatMap { reader in
                reader.problems.filter(isWanted).map { $0.logLine(ofHook: reader.hook.name).text }
            }
        ).sorted()
    }

    /// - Parameter led: the membership and message groups that this node leads now.
    mutating func timeDidAdvance(to now: Moment, leading led: [ReplicaGroupID]) {
        if led != groups {
            running.removeAll { !led.contains($0.reader.group) }
            for group in led where !groups.contains(group) {
                addReaders(of: group, at: now.monotonic)
            }
            groups = led
        }
        for index in running.indices {
            guard let deadline = running[index].deadline, deadline <= now.monotonic else {
                continue
            }
            advance(index, .deadlinePassed, at: now)
        }
    }

    mutating func handle(_ event: HookReader.Event, for request: RequestID, at now: Moment) {
        if let index = index(of: request) { advance(index, event, at: now) }
    }

    mutating func noteChange(in group: ReplicaGroupID, at now: Instant) {
        for index in running.indices where running[index].reader.group == group {
            running[index].reader.hasNews = true
            if running[index].reader.isResting {
                running[index].deadline = max(now, running[index].reader.restsUntil)
            }
        }
    }

    /// Those of the users in a `probe` who have a socket.
    mutating func expectPongs(of users: [UserID], for request: RequestID) {
        if let index = index(of: request) {
            running[index].reader.notifications?.expectPongs(of: users)
        }
    }

    mutating func notePresent(_ user: UserID) {
        for index in running.indices { running[index].reader.notifications?.notePresent(user) }
    }

    private func index(of request: RequestID) -> Int? {
        running.indices.first { running[$0].request == request }
    }

    /// Notifications wait for some seconds, so they have a reader of their own.
    private mutating func addReaders(of group: ReplicaGroupID, at now: Instant) {
        let subjects: [HookReader.Subject] =
            group == GroupNumbers.membership ? [.reports] : [.entries, .notifications]
        for hook in hooks {
            let wanted = hook.events.map(HookReader.Subject.init(ofEvents:))
            for subject in subjects where wanted.contains(subject) {
                running.append(
                    Running(reader: HookReader(of: subject, in: group, for: hook), deadline: now))
            }
        }
    }

    private mutating func advance(_ index: Int, _ event: HookReader.Event, at now: Moment) {
        let step = running[index].reader.next(event, at: now)
        let (name, group) = (running[index].reader.hook.name, running[index].reader.group)
        observations += running[index].reader.observations.map { .hook(name, group, $0) }
        running[index].reader.observations = []
        lastRequest += 1
        running[index].request = RequestID(lastRequest)
        running[index].deadline =
            switch step {
            case .ask(_, let timeout): timeout.map { now.monotonic + $0 }
            case .propose, .post: nil
            case .probe(_, let time): time
            case .wait(let time): time
            }
        directives.append(Directive(request: RequestID(lastRequest), group: group, step: step))
    }
}
