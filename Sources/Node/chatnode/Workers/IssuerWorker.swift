import Base
import ClientOperations
import ClusterNode
import Configuration
import SystemIO

/// The thread that reads the public keys of one issuer, that is, an identity provider, and checks
/// the signatures of its tokens. It goes on checking while a request for the keys hangs.
final class IssuerWorker: ThreadBody {
    private static let timeout: Duration = .seconds(4)
    /// The file descriptors that this worker may need: up to 6 for its mailbox, libcurl's wake-up
    /// and one connection that is resolving a name, and those of the `CodeWorker`.
    static let descriptorsMaximum = 6 + CodeWorker.descriptorsMaximum

    /// Exchanges the authorization codes of OpenID Connect log-ins for ID tokens. It has its own
    /// thread, so that no exchange delays the check of a signature.
    let codes: CodeWorker?
    private let tasks: Mailbox<(WorkID, SignatureCheck)>
    private let source: IssuerKeySource
    private let proxy: HTTPProxy?
    private let results: Mailbox<ShellMessage>

    init(
        _ source: IssuerKeySource, proxy: HTTPProxy?, results: Mailbox<ShellMessage>
    ) throws(SystemCallFailure) {
        tasks = try Mailbox()
        self.source = source
        self.proxy = proxy
        self.results = results
        codes = try source.client.map { client throws(SystemCallFailure) in
            try CodeWorker(issuer: source.name, client, proxy: proxy, results: results)
        }
    }

    /// Passes a task to the right thread. The node's thread calls this.
    func begin(_ work: WorkID, _ task: IssuerTask) {
        switch task {
        case .signature(let check): tasks.post((work, check))
        case .code(let exchange):
            guard let codes else { unreachable("the issuer \(source.name) exchanges no codes") }
            codes.tasks.post((work, exchange))
        }
    }

    func run() {
        var cache = IssuerKeyCache(at: SystemClock.instant())
        while true {
            if cache.beginReading(at: SystemClock.instant()) {
                let keys = read(serving: &cache)
                cache.endReading(with: keys)
            } else {
                let rest = cache.nextDeadline.map { max(.zero, $0 - SystemClock.instant()) }
                tasks.wakeUp.wait(timeout: rest)
            }
            serve(&cache)
        }
    }

    private func serve(_ cache: inout IssuerKeyCache) {
        var batch = ContiguousArray<(WorkID, SignatureCheck)>()
        tasks.drain(into: &batch)
        for (work, check) in batch { cache.check(check, for: work) }
        for (work, verdict) in cache.takeVerdicts() {
            results.post(.workCompleted(work, .checked(.signature(verdict))))
        }
    }

    /// Reads the issuer's keys, and checks signatures with `cache` while it waits for them. Returns
    /// nil after a failure, which it reports.
    private func read(serving cache: inout IssuerKeyCache) -> [PublicKey]? {
        do {
            let set =
                switch source.place {
                case .file(let path): try PublicKeySet(file: path, using: source.library)
                case .url(let url, let curl):
                    try PublicKeySet(json: fetch(url, curl, serving: &cache), using: source.library)
                }
            if let lack = set.lack { results.post(.keysUnread(issuer: source.name, reason: lack)) }
            return set.keys
        } catch {
            results.post(.keysUnread(issuer: source.name, reason: "\(error)"))
            return nil
        }
    }

    private func fetch(
        _ url: String, _ curl: Curl, serving cache: inout IssuerKeyCache
    ) throws -> Bytes {
        let transfers = try HTTPTransfers(
            curl, limit: .total(Self.timeout), connectionsMaximum: 1, proxy: proxy)
        let headers = ["User-Agent: Rookery/\(Release.version)"]
        transfers.start(HTTPTransfer(id: .init(rawValue: 0), url: url, headers: headers, body: nil))
        while true {
            serve(&cache)
            guard let ended = transfers.wait(until: nil, or: tasks.wakeUp).first else { continue }
            let answer = try ended.result.get()
            guard answer.status == 200 else {
                throw HTTPTransfer.Failure(reason: "status \(answer.status)")
            }
            return Bytes(answer.body)
        }
    }
}
