import AdminWire
import Base
import ClientOperations
import ClusterRequests
import HTTPWire
import MessageWire
import Placement

/// Shows an operator what a read call of the client API would return to a given user.
struct ShowUserView: AdminOperation {
    static let route = AdminRoutes.userView
    private var view: UserView

    init(input: ViewQuery) {
        view = UserView(
            of: input.user, target: Bytes(input.target), offsetBytes: input.offsetBytes)
    }

    mutating func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        [Self.directive(for: view.start(at: node.agreedTime, in: node.format))]
    }

    mutating func next(_ response: ClusterResponse, on node: AdminFacts)
        -> [AdminDirective]?
    {
        [Self.directive(for: view.next(response))]
    }

    private static func directive(for progress: UserView.Progress) -> AdminDirective {
        switch progress {
        case .ask(let request): return .ask(request)
        case .found(let body):
            var answer = AdminAnswer(status: 200, body: body)
            answer.headers.append("Content-Type", "application/octet-stream")
            return .respond(answer)
        case .missing: return .respond(AdminAnswer(status: 204, body: Bytes()))
        case .refused(let status, let code, let message):
            return .respond(.refusal(status, code, message))
        }
    }
}

/// Returns one page of the entries that a user has written, for an export of the user's data. The
/// pages go through all message groups.
struct ListUserEntries: AdminOperation {
    static let route = AdminRoutes.userEntries
    private let input: EntriesQuery
    /// The group that was asked, with its partitions. A split may change the map from partitions to
    /// groups before it answers.
    private var asked: GroupShare?

    init(input: EntriesQuery) { self.input = input }

    /// An export changes nothing, but the audit log must show who has read a user's data. Only the
    /// first page is recorded.
    var change: AuditedChange.Request? {
        input.cursor == nil ? .export(input.user) : nil
    }

    mutating func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        let first = ask(by: node.partitions)
        return asked == nil ? [first] : [.audit, first]
    }

    private mutating func ask(by map: PartitionMap) -> AdminDirective {
        switch ExportPlace(of: input.cursor, in: map) {
        case .unknown:
            return .respond(.refusal(400, "invalid_field", "\"from\" names no message group"))
        case .within(let share) where share != asked:
            asked = share
            let place = input.cursor.flatMap { cursor in
                cursor.chat.map { AuthoredPlace(chat: $0, seq: cursor.seq) }
            }
            let query = MessageQuery.authored(AuthoredEntries(of: input.user, after: place))
            return .ask(.groupQuery(query, share.group))
        // This node has not heard of a split yet. Either its map still names the group that was
        // just asked and has ended, or the cursor comes from a node with a newer map (`ahead`).
        case .within, .ahead:
            return .respond(.refusal(503, "not_ready", "a group was just split: ask again"))
        }
    }

    mutating func next(_ response: ClusterResponse, on node: AdminFacts)
        -> [AdminDirective]?
    {
        guard let asked else { return nil }
        let (group, map) = (asked.group, node.partitions)
        switch response {
        case .failed(.groupEnded): return [ask(by: map)]
        case .page(.authored(let page)):
            let next =
                page.next.map { EntriesCursor(group: group, chat: $0.chat, seq: $0.seq) }
                ?? ExportPlace.cursor(after: asked, in: map)
            let entries = page.entries.map { String(decoding: $0.document.array, as: UTF8.self) }
            return [respond(EntriesPage(entries, next: next))]
        case .page(.refused(.unreadable)):
            let message = "a history file of \(group) cannot be read: see \"clusterctl storage\""
            return [.respond(.refusal(503, EntriesPage.unreadableCode, message))]
        default: return nil
        }
    }
}
