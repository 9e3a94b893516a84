import AdminWire
import Base
import Placement

/// After `group recover`, a group's list of attachments may no longer match the objects in the
/// bucket for old attachments. These methods check that.
extension BucketCheck {
    /// The last step of `group recover`: checks the bucket, and prints the result. A failure here
    /// does not fail the recovery.
    static func report(
        afterRecoveryOf groups: [ReplicaGroupID], _ endpoints: AdminEndpoints,
        _ options: GlobalOptions, _ console: inout some Console
    ) {
        guard groups.contains(where: GroupNumbers.storesMessages) else { return }
        do throws(ControlFailure) {
            for line in try afterRecovery(endpoints) {
                if options.printsJSON {
                    console.writeError(line)
                } else {
                    console.write(line + "\n")
                }
            }
        } catch {
            console.writeError(
                "the recovery is done, but no bucket was checked: \(error.message). If the cluster"
                    + " has one, repeat \"clusterctl bucket on\" and run \"bucket check\""
            )
        }
    }

    /// Turns the bucket on for groups that have lost this setting in the recovery, and checks the
    /// bucket.
    ///
    /// - Returns: the lines to print; none if the cluster has no bucket.
    private static func afterRecovery(_ endpoints: AdminEndpoints) throws(ControlFailure)
        -> [String]
    {
        // First see in the status reports whether there is a bucket at all. Unlike the calls below,
        // they also work in old cluster formats, and while a group has no leader.
        let reports = try ClusterReport(endpoints.widened).survey.reports
        guard reports.contains(where: { $0.health?.bucket.isEmpty == false }) else { return [] }
        // Take the address from the groups. A report can be stale, and name a prefix that the
        // operator is deleting after `bucket off`.
        let calls = BucketCalls(endpoints.widened)
        let status = try calls.status()
        guard let address = status.address else { return [] }
        // Only some groups use the bucket, and none is giving it up, so turn it on for the others.
        if status.state == .partial, status.groups(in: .leaving).isEmpty {
            _ = try calls.ask(AdminRoutes.bucketOn(BucketOrder(address: address)))
        }
        var check = BucketCheck(of: address, calls)
        return try check.run().lines
    }
}
