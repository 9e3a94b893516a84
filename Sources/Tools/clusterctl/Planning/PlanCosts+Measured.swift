import AdminWire

// The manual's page on sizing says how each cost was measured, and on which machine. After a
// change, `REWRITE=1 scripts/test clusterctl` updates the figures of that page.
extension PlanCosts {
    /// The figures of `scripts/bench --messenger` on three nodes, each named by case and figure.
    private enum Messenger {
        /// `idle`: `srv_cpu_pct` and `socket_kb`.
        static let idle = (percent: 6.3, socketKibibytes: 1.9)
        /// `idle_tls`: `socket_kb`. The connect is from a separate load that exchanges keys with
        /// X25519, as phones and browsers do.
        static let idleTLS = (connect: 1_126.0, socketKibibytes: 18.3)
        /// `direct_plain`, `direct` and `direct_tls`: `message_cpu_us`. Only their ratios count,
        /// because a message costs more at their low rate than on a node that is half used.
        static let direct = (plain: 1_616.0, full: 2_185.0, tls: 2_559.0)
        /// `direct_busy`: `message_cpu_us`, `connect_cpu_us` and `first_thread_pct`.
        static let directBusy = (message: 414.0, connect: 133.0, firstThreadPercent: 86.0)
        /// `group1000`: `delivery_cpu_us`.
        static let groupDelivery = 33.6
    }

    static var measured: PlanCosts {
        var costs = PlanCosts([
            .accountMemory: 1_041, .chatMemory: 1_350, .deliveryNetwork: 308, .logInTime: 71_000,
            .messageDisk: 42, .messageNetwork: 376,
        ])
        let (idle, idleTLS) = (Messenger.idle, Messenger.idleTLS)
        let (direct, busy) = (Messenger.direct, Messenger.directBusy)
        costs[.connectionMemory] = idle.socketKibibytes * 1_024
        costs[.connectionTime] = idle.percent * 10_000 / 18_000
        costs[.connectTime] = busy.connect
        costs[.deliveryTime] = Messenger.groupDelivery
        costs[.firstThreadPercent] = busy.firstThreadPercent
        costs.divideDirectMessage(
            microseconds: busy.message, plainShare: direct.plain / direct.full, replicas: 3)
        costs[.tlsConnectTime] = idleTLS.connect - busy.connect
        costs[.tlsConnectionMemory] = (idleTLS.socketKibibytes - idle.socketKibibytes) * 1_024
        costs[.tlsDeliveryTime] = busy.message * (direct.tls / direct.full - 1) / 2
        return PlanCosts(
            costs.values.mapValues { $0 < 10 ? ($0 * 10).rounded() / 10 : $0.rounded() })
    }

    /// What `scripts/costs --phone` counts at the plan's rates, ascending by nodes.
    static let counted: [(size: ClusterSize, times: OperationTimes)] = [
        (
            ClusterSize(nodes: 3, messageGroups: 12, memberships: 20),
            OperationTimes(connect: 194, sync: 595, message: 291, notification: 358)
        ),
        (
            ClusterSize(nodes: 12, messageGroups: 48, memberships: 20),
            OperationTimes(connect: 106, sync: 319, message: 314, notification: 339)
        ),
        (
            ClusterSize(nodes: 48, messageGroups: 192, memberships: 20),
            OperationTimes(connect: 158, sync: 350, message: 328, notification: 452)
        ),
    ]

    /// The interval of pings at which the time of an idle connection is measured.
    static let heartbeatSeconds = 30.0
    /// Encrypting and sending a notification on its provider's thread, from `scripts/bench push`.
    static let pushMicroseconds = 750.0
    /// What search indexes add to the size of the runs.
    static let searchIndexShare = 0.18

    /// Bytes in snapshots. They do not depend on the machine, so no file of costs has them.
    enum Snapshot {
        static let account = 375.0
        static let chatInMembershipGroup = 166.0
        static let chatInMessageGroup = 84.0
        static let filePart = 176.0
    }

    /// The bound that `ChaosTests/RealNodes/large_store.py` checks for a file of one part.
    static let filePartMemoryBytes = 400.0
    /// The bound that `ChaosTests/RealNodes/cold_files.py` checks for such a file in a bucket.
    static let coldPartMemoryBytes = 250.0

    /// Microseconds of a node's first thread, fitted to 'Large clusters' in Measurements.md. They
    /// need many nodes, so `chatbench plan-costs` does not measure them.
    enum Overhead {
        /// In each second, for each node of the cluster.
        static let node = 200.0
        /// In each second, for each group of the cluster.
        static let group = 39.0
        /// In each second, for each of the node's own replicas.
        static let replica = 240.0
        /// For each session that begins and ends anywhere in the cluster.
        static let session = 1.1
    }
}
