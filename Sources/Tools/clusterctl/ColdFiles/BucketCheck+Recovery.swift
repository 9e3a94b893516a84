import Base
import Placement

extension BucketCheck {
    /// The last step of `group recover`. The recovery has succeeded, whatever becomes of this.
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
}
