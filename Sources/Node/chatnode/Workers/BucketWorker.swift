import Admin
import Base
import ClusterNode
import Configuration
import Glibc
import S3Client
import SystemIO

/// The thread that makes all of a node's requests to the bucket. The node bounds their number, and
/// does not wait for them when it stops.
final class BucketWorker: ThreadBody {
    enum Task: Sendable {
        case perform(WorkID, ObjectRequest)
        /// Reads the secret file with the bucket's access key again before the next request.
        case readKeyAgain
    }

    /// The file descriptors that this worker may need. A connection takes two while it resolves a
    /// name. The worker's mailbox and libcurl's own wake-up take three more.
    static let descriptorsMaximum = 2 * BucketClient.connectionsMaximum + 3

    let tasks: Mailbox<Task>
    private let secretDirectory: String
    private let timeout: Duration
    private let proxy: HTTPProxy?
    private let plainText: PlainTextRule
    private let results: Mailbox<ShellMessage>

    init(
        secretDirectory: String, timeout: Duration, proxy: HTTPProxy?,
        plainText: PlainTextRule,
        results: Mailbox<ShellMessage>
    ) throws(SystemCallFailure) {
        tasks = try Mailbox()
        self.secretDirectory = secretDirectory
        self.timeout = timeout
        self.proxy = proxy
        self.plainText = plainText
        self.results = results
    }

    func run() {
        var state = State(worker: self)
        var batch = ContiguousArray<Task>()
        while true {
            if state.running.isEmpty, state.client?.isRenewingKey != true {
                tasks.receive(into: &batch)
            } else {
                state.advance()
                tasks.drain(into: &batch)
            }
            for task in batch {
                switch task {
                case .perform(let work, let request): state.start(request, for: work)
                case .readKeyAgain: state.isKeyCurrent = false
                }
            }
        }
    }

    private struct State {
        let worker: BucketWorker
        var running: [HTTPTransfer.ID: (work: WorkID, call: ObjectCall)] = [:]
        /// False if the secret file must be read again before the next request.
        var isKeyCurrent = false
        var client: BucketClient?
        /// The content of the secret that `client` uses; nil if it uses the environment.
        var variables: [String: String]?

        mutating func start(_ request: ObjectRequest, for work: WorkID) {
            do {
                let call = try ObjectCall(request)
                let id = try currentClient(for: call.bucket).start(call.request, in: call.bucket)
                running[id] = (work, call)
            } catch {
                report(.failure("\(error)"), LifecycleFields(), of: work)
            }
        }

        mutating func advance() {
            let end = SystemClock.instant() + worker.timeout
            for ended in client?.wait(until: end, or: worker.tasks.wakeUp) ?? [] {
                guard let (work, call) = running.removeValue(forKey: ended.id) else {
                    unreachable("a request to the bucket has ended twice")
                }
                report(call.result(of: ended.result), ended.lifecycle, of: work)
            }
        }

        /// Reports a result. After a failure the secret is read again, because an operator may have
        /// corrected it without sending SIGHUP. A missing object counts as a failure, because the
        /// secret may name the wrong server.
        private mutating func report(
            _ result: ObjectResult, _ fields: LifecycleFields, of work: WorkID
        ) {
            if case .failure = result { isKeyCurrent = false }
            if case .missing = result { isKeyCurrent = false }
            let lifecycle = ObjectLifecycle(expiry: fields.expiry, isVersioned: fields.isVersioned)
            worker.results.post(.workCompleted(work, .bucket(result, lifecycle)))
        }

        private mutating func currentClient(for bucket: String) throws -> BucketClient {
            if let client, isKeyCurrent { return client }
            let found = try BucketSecret.variables(in: worker.secretDirectory)
            let environment = try worker.environment(of: bucket, with: found)
            if found != variables { client?.replaceEnvironment(by: environment) }
            let current =
                try client
                ?? BucketClient(
                    for: environment, Curl(), proxy: worker.proxy, plainText: worker.plainText,
                    policy: .node(totalMaximum: worker.timeout))
            (client, variables, isKeyCurrent) = (current, found, true)
            return current
        }
    }

    private struct KeyFailure: Error, CustomStringConvertible {
        let description: String
    }

    /// The bucket's access key and server, from the secret or else from the environment. The two
    /// are never mixed, so that one's key never goes to the other's server.
    private func environment(
        of bucket: String, with variables: [String: String]?
    ) throws(KeyFailure) -> BucketEnvironment {
        do throws(BucketFailure) {
            return try BucketEnvironment(bucket: bucket) { name in
                if let variables {
                    variables[name]
                } else {
                    getenv(name).map { String(cString: $0) }
                }
            }
        } catch {
            let path = BucketSecret.path(in: secretDirectory)
            let place = variables == nil ? "in the node's environment, or a new file" : "in"
            throw KeyFailure(description: "\(place) \(path): \(error)")
        }
    }
}
