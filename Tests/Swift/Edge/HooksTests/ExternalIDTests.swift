import Base
import ChatTypes
import ClusterRequests
import Hooks
import MembershipWire
import Placement
import Settings
import Testing

@Suite("A hook that wants the app's ids")
struct ExternalIDTests {
    private struct Scene {
        var dispatcher: HookDispatcher
        var now = Moment(
            monotonic: Instant(nanoseconds: 0) + .seconds(1), wall: WallTime(milliseconds: 1))

        init() throws {
            var hook = HookSettings(
                name: "app", address: try #require(HookAddress("http://app")), events: ["report"])
            hook.hasExternalIDs = true
            dispatcher = HookDispatcher([hook], push: PushSettings())
        }

        /// Lets two seconds pass, and answers the reader with one report.
        mutating func findReport() throws {
            now = Moment(monotonic: now.monotonic + .seconds(2), wall: now.wall)
            dispatcher.timeDidAdvance(
                to: now, leading: [ReplicaGroupID(1)], accounts: .firstAccounts)
            var report = Report(from: UserID(2), user: UserID(1), reason: "spam", text: "")
            report.id = ReportID(1)
            try answer(.lookUp(.app(.backlog(hook: "app"))), with: .found(.app(.reports([report]))))
        }

        mutating func answer(_ expected: ClusterRequest, with response: ClusterResponse) throws {
            let directives = dispatcher.takeDirectives()
            guard directives.count == 1, case .ask(let id, expected) = directives[0] else {
                Issue.record("\(directives) instead of \(expected)")
                return
            }
            dispatcher.handle(response, for: id, at: now)
        }

        mutating func postedEvents() throws -> [JSONValue] {
            try dispatcher.takeDirectives().flatMap { directive -> [JSONValue] in
                guard case .work(_, .post(let post)) = directive else { return [] }
                return try JSONValue.parse(post.body)["events"]?.array ?? []
            }
        }
    }

    @Test("an event is read again after a failed look-up, and is never sent without its ids")
    func failedLookup() throws {
        var scene = try Scene()
        let lookup = ExternalIDs.lookUp(users: [UserID(1), UserID(2)])
        try scene.findReport()
        try scene.answer(lookup, with: .failed(.noQuorum))
        #expect(!scene.dispatcher.hasDirectives)
        try scene.findReport()
        let ids = AppAnswer.externalIDs(users: [ExternalID("a\"b", of: UserID(2))], chats: [])
        try scene.answer(lookup, with: .found(.app(ids)))
        #expect(try scene.postedEvents().map { $0["external"] } == [["from": "a\"b"]])
    }
}
