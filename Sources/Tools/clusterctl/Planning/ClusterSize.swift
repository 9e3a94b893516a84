import AdminWire
import Glibc

/// The size of a cluster, as far as the time of an operation depends on it. `clusterctl plan` uses
/// it for its estimates.
struct ClusterSize {
    let nodes: Double
    let messageGroups: Double
    /// The chats in which one user is a member.
    let memberships: Double

    /// The microseconds that each operation takes on the nodes' event loops (their first threads)
    /// in a cluster of this size, beyond what `PlanCosts.measured` says. That table comes from a
    /// benchmark on three nodes. The additions are interpolated from `PlanCosts.counted`, which has
    /// the times for clusters of three sizes.
    ///
    /// The benchmark includes no fetch of a chat list (`sync`) and no push notification, so the
    /// result has the whole time of those two. For a message and for a connect, which opens a
    /// session, it has only the time beyond the measured one. The measured times are too low
    /// because that cluster had few groups and its connects came in a burst, so more work shared a
    /// batch.
    var countedTimes: OperationTimes {
        let measured = PlanCosts.measured
        let share = measured[.firstThreadPercent] / 100
        // A direct message has three replicas, two deliveries and one reader.
        let direct =
            3 * measured[.messageTime] + 2 * measured[.deliveryTime] + measured[.receiptTime]
        // Every node records each session of the cluster. Subtract that time, because the plan adds
        // it separately, in `NodeOverhead`.
        let connect = interpolated { $1.connect - $0.nodes * PlanCosts.Overhead.session }
        return OperationTimes(
            connect: max(0, connect - measured[.connectTime] * share),
            sync: reach * interpolated { $1.sync / $0.reach },
            message: max(0, interpolated { $1.message } - direct * share),
            notification: reach * interpolated { $1.notification / $0.reach })
    }

    /// How many groups and nodes must be asked for a user's chat list, or for the unread count in a
    /// notification. They are the user's membership group, the message groups of the user's chats,
    /// and their leaders on other nodes.
    private var reach: Double {
        let leaders = reached(among: min(nodes, messageGroups))
        return 1 + reached(among: messageGroups) + leaders * (1 - 1 / nodes)
    }

    /// The expected number of groups or nodes, out of `places`, that have a chat of the user, if
    /// chats are placed at random.
    private func reached(among places: Double) -> Double {
        places * (1 - pow(1 - 1 / places, memberships))
    }

    /// Interpolates a figure linearly between the clusters of `PlanCosts.counted`. It is constant
    /// beyond them.
    private func interpolated(_ figure: (ClusterSize, OperationTimes) -> Double) -> Double {
        let points = PlanCosts.counted.map {
            (nodes: $0.size.nodes, value: figure($0.size, $0.times))
        }
        let lower = points.last { $0.nodes <= nodes } ?? points[0]
        guard let upper = points.first(where: { $0.nodes > nodes }), upper.nodes > lower.nodes
        else { return lower.value }
        let share = (nodes - lower.nodes) / (upper.nodes - lower.nodes)
        return lower.value + share * (upper.value - lower.value)
    }
}
