import AdminWire

// The built-in costs of `clusterctl plan`. A connect is the opening of a session, and a node's
// first thread is the one that runs its event loop. Times are in microseconds.
//
// Measurements.md says how each cost was measured, and on which machine. After a change,
// `REWRITE=1 scripts/test clusterctl` updates the figures of the manual's page on sizing.
extension PlanCosts {
    /// The figures of `scripts/bench --messenger` on three nodes. Each comment names the
    /// benchmark's case, and then the figures from its output, scaled to one machine.
    private enum Messenger {
        /// `idle`: `srv_cpu_pct` and `socket_kb`.
        static let idle = (percent: 6.9, socketKibibytes: 1.6)
        /// `idle_tls`: `connect_cpu_us` and `socket_kb`. The connect exchanges keys with X25519, as
        /// phones and browsers do.
        static let idleTLS = (connect: 503.0, socketKibibytes: 18.9)
        /// `direct`: `connect_cpu_us`.
        static let connect = 97.0
        /// `message_cpu_us` of `direct_plain`, which has no typing or receipts, and of
        /// `direct_tls`, each divided by that of `direct`. Only the ratios are used, because a
        /// message costs more at the low rate of these cases than on a node that is half used.
        static let directRatios = (plain: 0.39, tls: 1.14)
        /// `direct_busy`: `message_cpu_us` and `first_thread_pct`.
        static let directBusy = (message: 365.0, firstThreadPercent: 84.0)
        /// `group1000`: `delivery_cpu_us`.
        static let groupDelivery = 17.0
    }

    static var measured: PlanCosts {
        var costs = PlanCosts([
            // From `chatbench accounts`.
            .accountMemory: 1_041,
            // From `scripts/costs --stored`.
            .chatMemory: 1_145, .messageDisk: 43,
            // From `chatbench plan-costs`.
            .deliveryNetwork: 308, .logInTime: 71_000, .messageNetwork: 376,
        ])
        let (idle, idleTLS) = (Messenger.idle, Messenger.idleTLS)
        let (ratios, busy) = (Messenger.directRatios, Messenger.directBusy)
        costs[.connectionMemory] = idle.socketKibibytes * 1_024
        // 1 % of a core is 10,000 microseconds a second, and the case `idle` has 18,000 sockets.
        costs[.connectionTime] = idle.percent * 10_000 / 18_000
        costs[.connectTime] = Messenger.connect
        costs[.deliveryTime] = Messenger.groupDelivery
        costs[.firstThreadPercent] = busy.firstThreadPercent
        costs.divideDirectMessage(microseconds: busy.message, plainShare: ratios.plain, replicas: 3)
        costs[.tlsConnectTime] = idleTLS.connect - Messenger.connect
        costs[.tlsConnectionMemory] = (idleTLS.socketKibibytes - idle.socketKibibytes) * 1_024
        // A direct message has two deliveries: to its sender and to its receiver.
        costs[.tlsDeliveryTime] = busy.message * (ratios.tls - 1) / 2
        return PlanCosts(
            costs.values.mapValues { $0 < 10 ? ($0 * 10).rounded() / 10 : $0.rounded() })
    }

    /// The times of operations in clusters of three sizes, ascending by nodes. `memberships` is the
    /// number of chats of one user, and `sync` is the sync of a chat list. `scripts/costs --phone`
    /// counts the times, at the rates that the plan assumes.
    static let counted: [(size: ClusterSize, times: OperationTimes)] = [
        (
            ClusterSize(nodes: 3, messageGroups: 12, memberships: 20),
            OperationTimes(connect: 102, sync: 311, message: 421, notification: 233)
        ),
        (
            ClusterSize(nodes: 12, messageGroups: 48, memberships: 20),
            OperationTimes(connect: 95, sync: 405, message: 571, notification: 355)
        ),
        (
            ClusterSize(nodes: 24, messageGroups: 96, memberships: 20),
            OperationTimes(connect: 140, sync: 417, message: 639, notification: 416)
        ),
    ]

    /// The interval of pings at which the time of an idle connection is measured.
    static let heartbeatSeconds = 30.0
    /// Encrypting and sending a notification on its provider's thread, from `scripts/bench push`.
    static let pushMicroseconds = 750.0
    /// What search indexes add to the size of the history files, from `scripts/costs --stored`.
    static let searchIndexShare = 0.21

    /// Bytes in snapshots, from `Tests/Loads/many_accounts.py costs`. They do not depend on the
    /// machine, so no file of costs has them.
    enum Snapshot {
        static let account = 375.0
        static let chatInMembershipGroup = 166.0
        static let chatInMessageGroup = 84.0
        static let filePart = 176.0
    }

    /// The memory for an attachment of one part: the bound that
    /// `ChaosTests/RealNodes/large_store.py` checks.
    static let filePartMemoryBytes = 400.0
    /// The memory for such an attachment in a bucket: the bound that
    /// `ChaosTests/RealNodes/cold_files.py` checks.
    static let coldPartMemoryBytes = 250.0

    /// Microseconds of a node's first thread, fitted to 'Large clusters' in Measurements.md. They
    /// need many nodes, so `chatbench plan-costs` does not measure them. `node` and `group` err on
    /// the high side: they were counted with `delivery.progressIntervalMilliseconds` at 100, and
    /// idle groups send fewer frames at the default.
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
