import AdminWire
import Base
import Configuration
import SystemIO

/// What the `bucket` commands ask of the nodes about the S3 bucket for old attachments. Each
/// request is safe to retry.
struct BucketCalls {
    /// What the nodes have found when each tried the bucket.
    struct NodeTests {
        /// A sentence for each reason why nodes cannot use the bucket.
        let faults: [String]
        /// The nodes that did not answer.
        let silent: [NodeID]
        let answers: [BucketAccess]

        /// Whether a node has found this cluster's id in the bucket's object `owner`, which names
        /// the one cluster that may change the objects.
        var isOwned: Bool { answers.contains(where: \.isOwned) }
        /// Set if a lifecycle rule of the bucket will delete objects: the date and the rule's name.
        var expiry: String? { answers.compactMap(\.expiry).first }

        var warnings: [String] {
            guard answers.contains(where: \.isVersioned) else { return [] }
            return [
                "the bucket keeps versions, so erased files stay in it unless a rule expires"
                    + " noncurrent versions"
            ]
        }
    }

    private static let attemptsMaximum = 5
    private static let retryDelay = Duration.milliseconds(500)
    private static let pollInterval = Duration.milliseconds(500)

    private let endpoints: AdminEndpoints

    init(_ endpoints: AdminEndpoints) { self.endpoints = endpoints }

    init(_ options: GlobalOptions) throws(ControlFailure) {
        endpoints = try options.forSeveralWrites.endpoints()
    }

    var configuration: ClusterConfiguration { endpoints.configuration }
    var clusterID: ClusterID { endpoints.clusterID }

    func status() throws(ControlFailure) -> BucketStatus {
        try ask(AdminRoutes.bucket(BucketProgressQuery()))
    }

    /// Sends a call, and retries it long enough to outlast an election, a split, or the crash of
    /// the node that was asked.
    func ask<Shape: AdminShape>(_ call: AdminCall<Shape>) throws(ControlFailure) -> Shape {
        for _ in 1..<Self.attemptsMaximum {
            switch try endpoints.askAny(call) {
            case .success(let shape): return shape
            case .failure(let failure) where failure.isTemporary: try pause(Self.retryDelay)
            case .failure(let failure): throw failure.asControlFailure()
            }
        }
        return try endpoints.order(call)
    }

    /// Sends all calls to one node at once, and retries one by one those that fail there.
    ///
    /// - Returns: the answers in the order of the calls.
    func askAtOnce<Shape: AdminShape>(_ calls: [AdminCall<Shape>]) throws(ControlFailure)
        -> [Shape]
    {
        guard !calls.isEmpty else { return [] }
        try endpoints.requireOneCluster()
        for node in endpoints.nodes {
            let answers = try endpoints.ask(node, each: calls).map { answer in
                Result { () throws(AdminCallFailure) in try answer.shape(Shape.self) }
            }
            if case .failure(let failure) = answers[0], failure.isUnreachable { continue }
            return try zip(calls, answers).map { call, answer throws(ControlFailure) in
                if case .success(let shape) = answer { shape } else { try ask(call) }
            }
        }
        return try calls.map(ask)
    }

    /// Has each node try the bucket, since each has its own settings for the S3 server and the
    /// access key.
    func testNodes(at address: String) throws(ControlFailure) -> NodeTests {
        let call = AdminRoutes.testBucket(BucketOrder(address: address))
        let tests = NodeResponses(try endpoints.ask(all: endpoints.allNodes, call)) {
            answer throws(AdminCallFailure) in try answer.shape(BucketAccess.self)
        }
        var causes = SortedMap<String, [NodeID]>()
        for (node, failure) in tests.failed where !failure.isUnreachable {
            causes["\(failure)", default: []].append(node.id)
        }
        // If one node finds the object `owner` and another does not, they use different servers.
        let witness = tests.answered.first(where: \.value.isOwned)?.node.id
        for (node, access) in tests.answered where !access.isOwned {
            guard let witness else { break }
            causes["uses another S3 server than \(witness)", default: []].append(node.id)
        }
        return NodeTests(
            faults: causes.map { "\(Diagnosis.names($1)): \(Table.printable($0))" },
            silent: tests.failed.filter(\.failure.isUnreachable).map(\.node.id),
            answers: tests.answered.map(\.value)
        )
    }

    /// An attachment part's bytes from the disk of any node; nil if all nodes except `silent` say
    /// that they lack it.
    func localCopy(of part: AttachmentPart, except silent: [NodeID]) throws(ControlFailure)
        -> Bytes?
    {
        let nodes = endpoints.allNodes.filter { !silent.contains($0.id) }
        let answers = try endpoints.ask(all: nodes, AdminRoutes.localPart(PartQuery(part)))
        let copies = NodeResponses(answers) { answer throws(AdminCallFailure) in try answer.body() }
        if let copy = copies.answered.first { return copy.value }
        guard let failed = copies.failed.first(where: { !$0.failure.isNotFound }) else {
            return nil
        }
        throw failed.failure.asControlFailure("\(failed.node.id) may have \(part.name): ")
    }

    /// Shows the progress until `isOver` or the limit. Without a limit it returns at once.
    func wait(
        from first: BucketStatus, atMost limit: Duration?, _ console: inout some Console,
        until isOver: (BucketStatus) -> Bool
    ) throws(ControlFailure) -> (BucketStatus, ControlStatus) {
        guard let limit else { return (first, .good) }
        let (deadline, progress) = (SystemClock.instant() + limit, ProgressLines())
        // Attachments move to the bucket at a certain age, and more reach it all the time. So wait
        // only for those that were old enough at the start (`dueBy`).
        let call = AdminRoutes.bucket(BucketProgressQuery(dueBy: first.dueBy))
        var (status, line) = (first, first.line)
        while !isOver(status) {
            let time = deadline - SystemClock.instant()
            guard time > .zero else {
                return (status, GrowthWait.status(left: [line] + (try obstacles()), &console))
            }
            if progress.isDue {
                let lines = [line] + (try obstacles())
                progress.show(Table.printable(lines.joined(separator: "; ")))
            }
            try pause(min(time, Self.pollInterval))
            switch try endpoints.widened.limited(to: .seconds(12)).askAny(call) {
            case .success(let newer): (status, line) = (newer, newer.line)
            case .failure(let failure): line = "\(failure)"
            }
        }
        return (status, .good)
    }

    /// How many attachment parts the nodes still have to fetch, and the problems that can delay
    /// moving attachments into the bucket or back.
    private func obstacles() throws(ControlFailure) -> [String] {
        let survey = try ClusterReport(endpoints.widened.limited(to: .seconds(3))).survey
        let replicas = survey.reports.flatMap { $0.holdings?.replicas ?? [] }
        let missing = replicas.reduce(0) { $0 &+ $1.missingParts }
        let codes: [ProblemCode?] = [.bucketFailing, .nodeSilent, .diskFull, .diskFullSoon]
        return (missing == 0 ? [] : ["\(Quantity.counted(missing, "part", "parts")) to fetch"])
            + Diagnosis.problems(in: survey)
            .filter { codes.contains(ProblemCode(rawValue: $0.code)) }.map(\.what)
    }
}

extension AdminCallFailure {
    fileprivate var isTemporary: Bool {
        switch self {
        case .noAnswer: true
        case .refused(_, let error):
            ["no_quorum", "not_ready", "overloaded", "timeout"].contains(error.code)
        case .notReached, .unreadable: false
        }
    }
}

extension BucketStatus {
    var line: String {
        guard let address else { return "no group uses a bucket: all attachments are on the disks" }
        if let advice { return "bucket \(advice)" }
        guard state == .on else {
            return "bucket \(address) is being turned off, and is still needed by"
                + " \(Diagnosis.names(groups(in: .leaving)))"
        }
        return "bucket \(address) has \(Quantity.bytes(coldBytes)); \(Quantity.bytes(localBytes))"
            + " are on the disks, of which \(Quantity.bytes(waitingBytes)) wait to move"
    }
}
