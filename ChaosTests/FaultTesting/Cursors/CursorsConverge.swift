public import Base
import ChatWire

/// Checks that `sync` misses no change. A device that builds its chat list only from the answers to
/// `sync` must end with the rows of a freshly fetched list, once its user's chats have stopped
/// changing.
public enum CursorsConverge {
    public enum Kind: String, Sendable {
        /// A page that the device has applied.
        case sync = "cursor-sync"
        /// A whole list without a cursor, which the device's rows must equal.
        case freshList = "cursor-fresh-list"
    }

    private static let name: String = "CursorsConverge"

    public static func call(_ kind: Kind, page: JSONValue, during times: ClosedRange<WorldTime>)
        -> Call
    {
        var call: Call = Call(kind.rawValue, key: "chats", by: "cursors", at: times.lowerBound)
        call.complete(.ok, page, at: times.upperBound)
        return call
    }

    /// Nil in a run without such a device.
    public static func finding(in history: History) -> Finding? {
        let calls: [Call] = history.calls.filter { Kind(rawValue: $0.op) != nil }
        guard !calls.isEmpty else { return nil }
        let listsCount: Int = calls.count { $0.op == Kind.freshList.rawValue }
        return Finding(
            name, count: listsCount,
            lookedAt: "\(calls.count - listsCount) pages of sync, \(listsCount) fresh lists",
            firstViolation(in: calls).map { [$0] } ?? [])
    }

    private static func firstViolation(in calls: [Call]) -> Violation? {
        var stored: StoredList = StoredList()
        for call in calls {
            let page: ConversationPage
            do throws(FrameFailure) {
                page = try ConversationPage(decoding: call.output.encoded())
            } catch {
                return Violation(name, "the page of \(call.invoked) is malformed: \(error)")
            }
            if call.op == Kind.sync.rawValue {
                stored.apply(page)
            } else if let difference = stored.difference(from: page) {
                let evidence: Evidence = Evidence(
                    "the device read a fresh list", from: call.invoked, to: call.completed)
                return Violation(name, difference, showing: [evidence])
            }
        }
        return nil
    }
}
