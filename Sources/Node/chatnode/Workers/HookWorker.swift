import Base
import ClusterNode
import Hooks
import Settings
import SystemIO

/// The thread that starts the requests to one hook, an HTTP endpoint of the operator's. Each hook
/// has its own worker, so that a hook that hangs delays no other.
///
/// Each request gets a thread that ends with it. So a request that hangs delays no other, and an
/// idle hook has one thread. A thread costs less than the request's connection.
final class HookWorker: ThreadBody {
    private static let requestsMaximum = 8
    /// The descriptors of two mailboxes, and for each request a socket, or two while it resolves
    /// a name.
    static let descriptorsMaximum = 2 + 2 * requestsMaximum

    let tasks: Mailbox<(WorkID, HookPost)>
    /// One message for each request that has ended.
    private let endings: Mailbox<WorkID>
    /// The secret that signs the requests.
    private let key: Bytes
    /// The second key, while `key` is being replaced.
    private let nextKey: Bytes?
    /// OpenSSL; nil for an `http` address.
    private let library: OpenSSL?
    private let proxy: HTTPProxy?
    private let plainText: PlainTextRule
    private let results: Mailbox<ShellMessage>

    init(
        key: Bytes, nextKey: Bytes?, library: OpenSSL?, proxy: HTTPProxy?,
        plainText: PlainTextRule,
        results: Mailbox<ShellMessage>
    ) throws(SystemCallFailure) {
        tasks = try Mailbox()
        endings = try Mailbox()
        self.key = key
        self.nextKey = nextKey
        self.library = library
        self.proxy = proxy
        self.plainText = plainText
        self.results = results
    }

    func run() {
        var batch = ContiguousArray<(WorkID, HookPost)>()
        var ended = ContiguousArray<WorkID>()
        var running = 0
        var trust: TLSTrust?
        while true {
            tasks.receive(into: &batch)
            for (work, post) in batch {
                if running == Self.requestsMaximum {
                    endings.receive(into: &ended)
                    running -= ended.count
                }
                do {
                    if trust == nil, let library { trust = try TLSTrust(library) }
                    var call = HookCall(to: post.hook.address, trusting: trust, proxy: proxy)
                    call.plainText = plainText
                    _ = try WorkerThread.start(
                        name: "hook request", Request(work, post, call: call, worker: self))
                    running += 1
                } catch {
                    results.post(.workCompleted(work, .posted(.unreached("\(error)"))))
                }
            }
            batch.removeAll(keepingCapacity: true)
        }
    }

    private final class Request: ThreadBody {
        private let work: WorkID
        private let post: HookPost
        private let call: HookCall
        private let worker: HookWorker

        init(_ work: WorkID, _ post: HookPost, call: HookCall, worker: HookWorker) {
            self.work = work
            self.post = post
            self.call = call
            self.worker = worker
        }

        func run() {
            let now = SystemClock.now().wall
            let answer = call.post(
                post.body, signature: post.signature(with: worker.key, at: now),
                headers: post.standardHeaders(with: worker.key, and: worker.nextKey, at: now))
            worker.endings.post(work)
            worker.results.post(.workCompleted(work, .posted(answer)))
        }
    }
}
