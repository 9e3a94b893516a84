import Base
import ClusterNode
import Settings
import Testing

/// The operator's servers behind all hooks of a `Cluster`.
struct TestHook {
    /// Nil if the request hangs.
    var answer: (HookPost) -> HookAnswer? = { _ in .status(204) }
    private(set) var posts: [HookPost] = []
    private(set) var accepted: [JSONValue] = []

    var texts: [String] { accepted.compactMap { $0["entry"]?["text"]?.string } }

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
