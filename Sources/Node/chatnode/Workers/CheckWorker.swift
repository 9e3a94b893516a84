import Base
import ClusterNode
import Gateway
import Hooks
import Settings
import SystemIO

/// The thread for the app's check: it shows messages to the app's server (a hook) before they are
/// stored, with hundreds of requests at a time.
///
/// A sender waits for each answer. So unlike `HookWorker` it keeps its connections open, and starts
/// no thread for a request.
final class CheckWorker: ThreadBody {
    /// The file descriptors that this worker may need. A connection takes two while it resolves a
    /// name. The worker's mailbox and libcurl's own wake-up take three more.
    static let descriptorsMaximum = 2 * CheckSettings.runningMaximum + 3

    let tasks: Mailbox<(WorkID, HookPost)>
    private let timeout: Duration
    /// The secret that signs the requests.
    private let key: Bytes
    /// The secret that will replace `key`. Requests are signed with both, so that the app's server
    /// can switch at any time.
    private let nextKey: Bytes?
    private let curl: Curl
    private let proxy: HTTPProxy?
    private let plainText: PlainTextRule
    private let results: Mailbox<ShellMessage>

    init(
        timeout: Duration, key: Bytes, nextKey: Bytes?, curl: Curl, settings: ShellSettings,
        results: Mailbox<ShellMessage>
    ) throws(SystemCallFailure) {
        tasks = try Mailbox()
        self.timeout = timeout
        self.key = key
        self.nextKey = nextKey
        self.curl = curl
        proxy = settings.proxy
        plainText = settings.plainText
        self.results = results
    }

    func run() {
        var batch = ContiguousArray<(WorkID, HookPost)>()
        while true {
            tasks.receive(into: &batch)
            do throws(CurlFailure) {
                let transfers = try HTTPTransfers(
                    curl, limit: .total(timeout), connectionsMaximum: CheckSettings.runningMaximum,
                    proxy: proxy)
                transfers.plainText = plainText
                serve(&batch, with: transfers)
            } catch {
                for (work, _) in batch { report(.none("\(error)"), of: work) }
            }
        }
    }

    private func serve(
        _ batch: inout ContiguousArray<(WorkID, HookPost)>, with transfers: HTTPTransfers
    ) -> Never {
        while true {
            for (work, post) in batch { transfers.start(transfer(of: post, for: work)) }
            for ended in transfers.wait(until: nil, or: tasks.wakeUp) {
                let work = WorkID(rawValue: ended.id.rawValue)
                switch ended.result {
                case .success(let answer):
                    report(.status(answer.status, body: Bytes(answer.body)), of: work)
                case .failure(let failure): report(.none(failure.reason), of: work)
                }
            }
            tasks.drain(into: &batch)
        }
    }

    private func transfer(of post: HookPost, for work: WorkID) -> HTTPTransfer {
        let now = SystemClock.now().wall
        let headers = [
            "Content-Type: application/json", "User-Agent: Rookery/\(Release.version)",
            "Rookery-Signature: \(post.signature(with: key, at: now))",
        ]
        // With HTTP/2, checks beyond the server's limit of streams would time out in a queue.
        var transfer = HTTPTransfer(
            id: HTTPTransfer.ID(rawValue: work.rawValue), url: post.hook.address.url,
            headers: headers + post.standardHeaders(with: key, and: nextKey, at: now),
            body: post.body.array, version: .http1)
        // The hook may answer with a changed message, which can be as large as one that a client
        // sends.
        transfer.answerBytesMaximum = Limits.clientMessageBytesMaximum
        return transfer
    }

    private func report(_ response: CheckResponse, of work: WorkID) {
        results.post(.workCompleted(work, .messageChecked(response)))
    }
}
