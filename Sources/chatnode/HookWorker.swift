import Base
import ClusterNode
import Settings
import SystemIO

/// The thread that posts to one hook, so that a hook that hangs delays no other.
final class HookWorker: ThreadBody {
    let tasks: Mailbox<(WorkID, HookPost)>
    private let key: Bytes
    /// Nil for `http`.
    private let library: OpenSSL?
    private let results: Mailbox<ShellMessage>

    init(key: Bytes, library: OpenSSL?, results: Mailbox<ShellMessage>) throws(SystemCallFailure) {
        tasks = try Mailbox()
        self.key = key
        self.library = library
        self.results = results
    }

    func run() {
        var batch = ContiguousArray<(WorkID, HookPost)>()
        var trust: TLSTrust?
        while true {
            tasks.receive(into: &batch)
            for (work, post) in batch {
                let answer: HookAnswer
                do throws(TLSFailure) {
                    if trust == nil, let library { trust = try TLSTrust(library) }
                    answer = HookCall(to: post.hook.address, trusting: trust).post(
                        post.body, signature: post.signature(with: key, at: SystemClock.now().wall))
                } catch {
                    answer = .none("\(error)")
                }
                results.post(.workCompleted(work, .posted(answer)))
            }
            batch.removeAll(keepingCapacity: true)
        }
    }
}
