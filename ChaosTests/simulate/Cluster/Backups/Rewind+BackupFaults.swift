import AdminWire
import Backup
import Base
import FaultTesting
import Placement

/// What happens to the cluster while a backup runs.
extension Rewind {
    enum BackupFault: CaseIterable {
        case kill, absence, powerLoss, partition, groupSplit, fullDisks, otherBackup
    }

    /// Makes a backup into a new folder.
    ///
    /// With several membership groups, users make calls that cross groups between the captures.
    /// That tests the hold, in which the nodes keep such changes waiting. In half of the backups a
    /// leader loses power, which ends its hold.
    mutating func backUp() throws(Violation) -> SavedBackup {
        try settle()
        let isBusy: Bool = cluster.growth.membershipGroups.count > 1
        var countdown: Int = random.chance(0.5) ? 1 + random.below(30) : 0
        let isStruck: Bool = countdown > 0
        let backup = try backUp(into: VirtualFolder("backup")) { rewind, step in
            if isBusy, step == .captureAccounts, rewind.people.count >= 2 {
                for _ in 0..<6 { rewind.send(rewind.friendlyRequest()) }
                rewind.pass(nanoseconds: 100 * Nanoseconds.millisecond)
            }
            countdown -= 1
            if countdown == 0 { rewind.strike(.powerLoss) }
        }
        if isBusy || isStruck { try settle() }
        return backup
    }

    mutating func strike(_ fault: BackupFault) {
        let group: ReplicaGroupID = random.choice(of: cluster.growth.servingGroups)
        let node: Int = cluster.leaders(of: group).first?.node ?? random.choice(of: cluster.members)
        cluster.recordLine("in the backup: \(fault)")
        cluster.count(.faultsInBackups)
        switch fault {
        case .kill: cluster.end(node, by: .kill)
        case .absence: stop([node])
        case .powerLoss: cluster.end(node, by: .powerLoss)
        case .partition:
            cluster.network.changeLinks { from, to, link in
                link.isBlocked = from == node || to == node
            }
        case .groupSplit:
            cluster.sendAdminRequest(AdminRoutes.splitGroup(group), to: node)
            pass(nanoseconds: random.within(1...Nanoseconds.second))
        case .fullDisks: limitDisks(to: 1)
        case .otherBackup:
            let begin = AdminRoutes.backup(BackupRequest(.begin, of: 1))
            _ = attempt(cluster.members.map { (Request(begin), $0) })
        }
    }

    /// Ends the faults of `strike`.
    mutating func heal() throws(Violation) {
        cluster.network.changeLinks { _, _, link in link.isBlocked = false }
        limitDisks(to: nil)
        for node in cluster.members where !world.isUp(node) { start(node, after: 1) }
        try settle()
    }

    /// A hook for `OperatorMachine.meanwhile` that strikes once, before a random request.
    mutating func drawFault() -> (inout Rewind, BackupRequest.Step?) -> Void {
        let fault: BackupFault = random.choice(of: BackupFault.allCases)
        var countdown: Int = 1 + random.below(random.choice(of: [12, 50]))
        return { rewind, _ in
            countdown -= 1
            if countdown == 0 { rewind.strike(fault) }
        }
    }
}
