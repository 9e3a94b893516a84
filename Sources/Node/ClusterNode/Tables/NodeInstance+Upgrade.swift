import AdminWire
import Base
import NodeReplicas

/// Upgrades a cluster whose data is older than `ClusterFormat.oldestServed`.
///
/// This program cannot serve clients in such a format. It cannot raise the format at once either,
/// because the operator must be able to go back while nodes of an older release remain. So the node
/// waits: it takes part in the coordination group and keeps writing the old format, but serves no
/// clients and leads no other group. When all nodes are registered and support `oldestServed`, any
/// waiting node writes that format into the tables, as `clusterctl upgrade begin` would.
///
/// For example, n1, n2 and n3 start on the disks of release 0.8, which wrote format 6. As soon as
/// the last one has registered, the cluster writes format 7 and serves. Format 8 remains the
/// operator's decision, so release 0.9 can still open the data.
extension NodeInstance {
    /// Why the node waits, and what the operator can do. Nil if it does not wait for an upgrade.
    var upgradeAdvice: String? {
        // An empty disk also has the first format, until the node has read the tables.
        let format: ClusterFormat = knownFormat
        guard format < .oldestServed, format > .first || tables.areComplete else { return nil }
        let served: String = ClusterFormat.oldestServed.digits
        let problem: String =
            "the cluster writes format \(format.digits), and this program serves only from"
            + " format \(served) on. The cluster upgrades when all its nodes run this program"
        // A node whose disk was put back to an older copy takes no part until its groups' leaders
        // say that they no longer need its log. But those groups elect no leader before the
        // upgrade, which in turn waits for this node.
        guard rollback.waiting == nil else {
            return "\(problem). This node holds its log back and cannot register, so run"
                + " \"clusterctl upgrade begin --without \(plan.node.digits)\""
        }
        guard !isFenced else {
            return "\(problem). Stop all nodes and start this program on each, or go back to the"
                + " earlier program here and upgrade one release at a time"
        }
        return upgradeStatus.obstacle().map { "\(problem), but \($0)" } ?? problem
    }

    /// The symptom of a cluster that lacks only `clusterctl upgrade finish`. Nodes that are away do
    /// not count, so that a dead node cannot hide it.
    var unfinishedUpgrade: Symptom? {
        let supported: ClusterFormat = plan.formats.upperBound
        guard tables.format < supported, tables.isFormatServed, tables.areComplete, !isFenced,
            upgradeStatus.nodes.allSatisfy({ $0.formats?.contains(supported) ?? true })
        else { return nil }
        var detail: String =
            "the upgrade is not finished: the cluster still writes format \(tables.format.digits)"
        if !tables.format.has(.keyedLinks) {
            detail += ". Its protections, such as encrypted links and the refusal of plain text"
            detail += " from other machines, begin only with \"clusterctl upgrade finish\""
        }
        return Symptom(.upgradeUnfinished, detail: detail)
    }

    /// Whether the disk has a format that the previous release serves: its own, or the one before
    /// it. A new node has a lower one until it has read the tables.
    public var hasFormatOfPreviousRelease: Bool {
        let format: ClusterFormat = diskFormat
        return !format.has(.keyedLinks)
            && format.rawValue >= ClusterFormat.oldestServed.rawValue - 1
    }

    /// False if the process began on an empty disk, or on one that a restore has just written.
    public var beganInFoundedCluster: Bool { plan.isFounded }

    /// A fenced node may have outdated tables, so it goes by the format of its own disk.
    private var knownFormat: ClusterFormat { isFenced ? diskFormat : tables.format }

    var upgradeStatus: UpgradeStatus {
        UpgradeStatus(plan, tables: tables, replicas: replicas, isFenced: isFenced)
    }

    /// Raises the format if all nodes are ready for it, and otherwise logs why the node waits. Call
    /// it once a second. The tree refuses the write if another node was quicker.
    mutating func upgradeIfDue(at moment: Moment) {
        guard !tables.isFormatServed else { return }
        if !isFenced, tables.areComplete, upgradeStatus.obstacle() == nil {
            let operations = TableOrder.raising(upgradeStatus, tables, tree: replicas.tree)
            writeTables(operations, for: .automaticUpgrade, at: moment)
        } else if let advice = upgradeAdvice, advice != reconciler.read({ $0.loggedUpgradeAdvice })
        {
            reconciler.call { $0.loggedUpgradeAdvice = advice }
            observations.append(.upgradeAwaited(knownFormat, advice: advice))
        }
    }
}
