import Base
import ClientOperations
import ClusterNode
import Configuration
import Hooks
import PushSender
import PushWire
import Settings
import SystemIO

/// The threads that carry out a node's `WorkRequest`s. Only the node's own thread uses this value.
struct Workers {
    private var hashing: HashingWorkers
    /// The thread that encodes, restores and frees snapshots.
    private let encoding: ComputeWorker
    /// The thread for splits. Clients wait during a split, so it has its own thread at normal
    /// priority.
    private let splitting: ComputeWorker
    /// The thread that decodes the nodes' status reports. Alerts matter most on a busy node, so
    /// this work too has its own thread at normal priority.
    private let diagnosing: ComputeWorker
    private var history: HistoryThreads
    /// By the names of their hooks.
    private var hooks = SortedMap<String, HookWorker>()
    private var checkWorker: CheckWorker?
    /// By the names of their providers.
    private(set) var pushWorkers = SortedMap<String, PushWorker>()
    private(set) var mailWorker: MailWorker?
    /// Nil until the first request to a bucket.
    var bucketWorker: BucketWorker?
    /// By the names of their issuers.
    private(set) var issuers = SortedMap<String, IssuerWorker>()
    /// Large values for a worker to free.
    private var releases: [ComputeWorker.Task] = []

    init(
        plan: NodePlan, settings: ShellSettings, results: Mailbox<ShellMessage>
    ) throws(SystemCallFailure) {
        let hasher = try PasswordHasher(cost: settings.passwordCost)
        hashing = try HashingWorkers(
            count: plan.settings.gateway.passwordWorkersCount, hasher: hasher,
            results: results)
        encoding = try ComputeWorker(hasher: hasher, results: results)
        splitting = try ComputeWorker(hasher: hasher, results: results)
        diagnosing = try ComputeWorker(hasher: hasher, results: results)
        history = try HistoryThreads(
            in: settings.dataDirectory, settings: plan.settings.history, results: results)
        (hooks, checkWorker) = try Self.hookWorkers(of: plan, settings, results: results)
        if let server = settings.mail { mailWorker = try MailWorker(server, results: results) }
        for source in settings.issuers {
            issuers[source.name] = try IssuerWorker(
                source, proxy: settings.proxy, results: results)
        }
        for credentials in settings.push {
            pushWorkers[credentials.provider.rawValue] = try PushWorker(
                credentials, connectionsMaximum: settings.descriptors.pushConnectionsMaximum,
                proxy: settings.proxy, plainText: settings.plainText, results: results)
        }
    }

    private static func hookWorkers(
        of plan: NodePlan, _ settings: ShellSettings, results: Mailbox<ShellMessage>
    ) throws(SystemCallFailure) -> (SortedMap<String, HookWorker>, CheckWorker?) {
        var hooks = SortedMap<String, HookWorker>()
        var checkWorker: CheckWorker?
        for hook in plan.settings.hooks {
            guard let key = plan.secrets.hooks[hook.name] else {
                unreachable("hook \(hook.name) has no key")
            }
            let nextKey = plan.secrets.nextHooks[hook.name]
            if let check = hook.check, let curl = settings.curl {
                checkWorker = try CheckWorker(
                    timeout: check.timeout, key: key, nextKey: nextKey, curl: curl,
                    settings: settings, results: results)
            } else {
                hooks[hook.name] = try HookWorker(
                    key: key, nextKey: nextKey, library: hook.address.usesTLS ? settings.tls : nil,
                    proxy: settings.proxy, plainText: settings.plainText, results: results)
            }
        }
        return (hooks, checkWorker)
    }

    /// Starts all threads except the bucket's.
    func start() throws(SystemCallFailure) {
        try hashing.start()
        _ = try WorkerThread.start(name: "encoding", urgency: .patient, encoding)
        _ = try WorkerThread.start(name: "splitting", splitting)
        _ = try WorkerThread.start(name: "diagnosing", diagnosing)
        try history.start()
        for worker in hooks.values { _ = try WorkerThread.start(name: "hook", worker) }
        if let checkWorker { _ = try WorkerThread.start(name: "check", checkWorker) }
        for worker in issuers.values { _ = try WorkerThread.start(name: "issuer", worker) }
        // These threads exchange OAuth authorization codes for tokens.
        for worker in issuers.values.compactMap(\.codes) {
            _ = try WorkerThread.start(name: "codes", worker)
        }
        if let mailWorker { _ = try WorkerThread.start(name: "mail", mailWorker) }
        // These threads have low priority: notifications come in bursts, and sends must not wait
        // for their encryption.
        for (name, worker) in pushWorkers {
            _ = try WorkerThread.start(name: name, urgency: .patient, worker)
        }
    }

    /// Hands the request to the thread for its kind of work.
    mutating func begin(_ work: WorkID, _ request: WorkRequest) {
        let task = ComputeWorker.Task(work: work, request: request)
        switch request {
        case .hash, .verify: hashing.begin(task)
        case .encode, .restore: encoding.tasks.post(task)
        case .release: releases.append(task)
        case .makeSuccessor: splitting.tasks.post(task)
        case .diagnose: diagnosing.tasks.post(task)
        case .history(let step): history.begin(work, step)
        case .bucket(let request): bucketWorker?.tasks.post(.perform(work, request))
        case .post(let post): hooks[post.hook.name]?.tasks.post((work, post))
        case .checkMessage(let post):
            guard let checkWorker else { unreachable("no hook checks messages") }
            checkWorker.tasks.post((work, post))
        case .check(let check): issuers[check.issuer]?.begin(work, check)
        case .push(let notice):
            guard let worker = pushWorkers[notice.provider.rawValue] else {
                unreachable("\(notice.provider) is off")
            }
            worker.tasks.post((work, notice))
        case .mail(let mail):
            guard let mailWorker else { unreachable("mail is off") }
            mailWorker.tasks.post((work, mail))
        }
    }

    mutating func finished(_ work: WorkID) {
        hashing.finished(work)
        history.finished(work)
    }

    /// Starts the reads of history files that `begin` has collected, and lets a worker free the
    /// `releases`. Call it when no directive refers to them any more. Otherwise a quick worker
    /// would leave the last reference, and so the work, to this thread.
    mutating func postCollected() {
        history.postReads()
        if !releases.isEmpty { encoding.tasks.post(taking: &releases) }
    }
}
