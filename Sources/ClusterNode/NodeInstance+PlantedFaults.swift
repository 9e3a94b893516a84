import CoordinationService
import Gateway
import Messages
import Raft
import Replication
import Settings

/// Mistakes made on purpose, so that the simulator can show that it finds them.
extension NodeInstance {
    /// Does nothing in normal builds. A restored state machine does not have the faults of the one
    /// before, so this is repeated.
    @inline(__always)
    mutating func plantFaults() {
        #if PLANTED_FAULTS
            let (fault, serviceFault) = (
                plan.settings.plantedFault, plan.settings.plantedServiceFault
            )
            replicas.plant(plan.settings)
            coordination?.service.plantedFault = serviceFault
            storage.plantedFault = fault
            rollback.plantedFault = fault
            outbox.plantedFault = fault
            hooks.plantedFault = fault
            if gateway.instance.plantedFault != fault {
                gateway.call { gateway, _ in gateway.plantedFault = fault }
            }
        #endif
    }
}
