import Base
import ChatWire
import ClusterNode
import Settings
import Testing

/// What a user learns of Rita in their chat, compared with the second table of the page on roles.
@Suite("What roles are shown")
struct ShownToRolesTests {
    private enum Viewer: String, CaseIterable {
        case friend
        case requester = "sender of a request"
        case limitedRequester = "the same, if she limits her presence"
        case blockedMember = "blocked, in a shared group"
    }

    private enum Sign: String, CaseIterable {
        case presence = "presence, after `watch`"
        case offline = "id in `offline`"
        case delivery = "delivery receipts"
        case receipt = "read receipts"
        case positions = "read position in `GET /v1/chats/{id}/receipts`"
        case typing = "`typing`"
        case signal = "`signal`"
        case status = "`status`"
    }

    private struct Scene {
        private var cluster: Cluster
        private let rita: Person
        private let viewer: Person
        private let chat: ChatID

        init(_ role: Viewer) throws {
            cluster = try Cluster(1, shards: 1)
            rita = try cluster.register("rita")
            viewer = try cluster.register("viewer")
            try cluster.perform("PATCH /v1/users/me", #"{"status":{"text":"Away"}}"#, by: rita)
            switch role {
            case .requester, .limitedRequester: chat = try cluster.createDirect(viewer, rita, at: 0)
            case .friend, .blockedMember:
                // With these, only the block can hide her.
                try cluster.perform(
                    "POST /v1/friends", #"{"user":"\#(viewer.user.digits)"}"#, by: rita)
                try cluster.perform("POST /v1/friends/\(rita.user.digits)/accept", by: viewer)
                _ = try cluster.createDirect(rita, viewer, at: 0)
                chat = try cluster.createGroup(rita, [viewer], at: 0)
            }
            if role == .limitedRequester {
                try cluster.perform("PATCH /v1/users/me", #"{"presence":"friends"}"#, by: rita)
            }
            if role == .blockedMember {
                try cluster.perform("PUT /v1/blocks/\(viewer.user.digits)", by: rita)
            }
        }

        /// The viewer writes. Then Rita connects, receives, reads, types and signals.
        mutating func signs() throws -> Set<Sign> {
            var phone = try Phone(viewer, at: 0, in: &cluster)
            phone.say(.watch(WatchFrame(id: .number(2), users: [rita.user])), in: &cluster)
            cluster.pass(.seconds(2))
            let sent = try cluster.post(1, "hello", to: chat, by: viewer, at: 0)
            var hers = try Phone(rita, at: 0, in: &cluster)
            hers.say(.mark(MarkFrame(chat: chat, delivered: sent.seq)), in: &cluster)
            cluster.pass(.seconds(1))
            hers.say(.mark(MarkFrame(chat: chat, read: sent.seq)), in: &cluster)
            hers.say(.typing(chat: chat, isOn: true), in: &cluster)
            hers.say(.signal(Signal(chat: chat, name: "call/offer"), to: nil), in: &cluster)
            cluster.pass(.seconds(3))
            try phone.read(&cluster)

            var signs = Set(phone.frames.compactMap(Self.sign))
            if sent.offline == [rita.user] { signs.insert(.offline) }
            let route = APIRoute("GET", Bytes("/v1/chats/\(chat.digits)/receipts"))
            let receipts: ReceiptsAnswer = try cluster.get(route, by: viewer, at: 0)
            if !receipts.receipts.isEmpty { signs.insert(.positions) }
            let found: UsersAnswer = try cluster.get(.findUser(name: "rita"), by: viewer, at: 0)
            if try #require(found.users.first).status != nil { signs.insert(.status) }
            return signs
        }

        private static func sign(of frame: ServerFrame) -> Sign? {
            if case .presence(let users) = frame, !users.isEmpty { return .presence }
            if case .receipt(let one) = frame { return one.read == nil ? .delivery : .receipt }
            if case .typing = frame { return .typing }
            if case .signal = frame { return .signal }
            return nil
        }
    }

    @Test("each viewer gets the signs of life that the reference names, and no others")
    func table() throws {
        let columns = try Viewer.allCases.map { viewer in
            var scene = try Scene(viewer)
            return try scene.signs()
        }
        let found = Sign.allCases.map { sign in
            let cells = columns.map { $0.contains(sign) ? "yes" : "no" }
            return "| her \(sign.rawValue) | \(cells.joined(separator: " | ")) |"
        }
        try RolesPage.expect(found, beginningWith: "| her ")
        let heading = "| Of Rita | \(Viewer.allCases.map(\.rawValue).joined(separator: " | ")) |"
        try RolesPage.expect([heading], beginningWith: "| Of Rita")
    }
}
