import Base
import ClusterNode
import Hooks
import PushWire
import Settings
import Testing

/// The operator's servers behind all hooks of a `Cluster`, and its push services.
struct TestHook {
    /// Nil if the request hangs.
    var answer: (HookPost) -> HookAnswer? = { _ in .status(204) }
    /// The answers that have not reached the node; nil while they arrive at once.
    var held: [NodeEvent]?
    private(set) var posts: [HookPost] = []
    private(set) var accepted: [JSONValue] = []
    /// The same for the push services.
    var outcome: (PushNotice) -> PushAnswer.Outcome? = { _ in .delivered }
    private(set) var notices: [PushNotice] = []
    private(set) var delivered: [PushNotice] = []

    var texts: [String] { accepted.compactMap { $0["entry"]?["text"]?.string } }

    /// The ids of the accepted events, with `DIGEST` in place of their entries' digests.
    var ids: [String] {
        accepted.map { (event: JSONValue) -> String in
            let id: String = event["event"]?.string ?? ""
            guard let digest = event["entry"]?["digest"]?.string, id.hasSuffix(digest) else {
                return id
            }
            return String(id.dropLast(digest.count)) + "DIGEST"
        }
    }

    mutating func receive(_ notice: PushNotice) -> PushAnswer? {
        notices.append(notice)
        let outcome = outcome(notice)
        if outcome == .delivered { delivered.append(notice) }
        return outcome.map { PushAnswer($0, reason: "the reason") }
    }

    mutating func receive(_ post: HookPost) -> HookAnswer? {
        posts.append(post)
        let answer = answer(post)
        guard answer == .status(204) else { return answer }
        do {
            accepted += try #require(JSONValue.parse(post.body)["events"]?.array)
        } catch {
            Issue.record(error)
        }
        return answer
    }
}
