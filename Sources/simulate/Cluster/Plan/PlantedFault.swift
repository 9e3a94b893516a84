import ClusterNode
import Coordination
import CoordinationService
import LogStorage
import Messages
import Raft
import Replication
import Settings

/// A rule broken on purpose, to see whether a run finds it. The code for it exists only in builds
/// with
/// `PLANTED_FAULTS`. Each module lists its own faults.
public struct PlantedFault: Hashable, Sendable {
    /// The kind of run that finds the fault.
    public enum Level: Hashable, Sendable {
        /// Runs of one replicated log.
        case raft
        /// Runs of one write-ahead log.
        case log
        /// Scenarios for one node's runs.
        case history
        /// Runs of a whole cluster, under the plan of this name.
        case cluster(plan: String)
    }

    /// The name of the case in the module.
    public let name: String
    /// The rule that the fault breaks, as text.
    public let rule: String
    public let level: Level

    /// Whether this build contains planted faults.
    public static var isAvailable: Bool {
        #if PLANTED_FAULTS
            true
        #else
            false
        #endif
    }

    /// All planted faults; empty in an ordinary build.
    public static var all: [PlantedFault] {
        #if PLANTED_FAULTS
            var all = PlantedRaftFault.allCases.map {
                PlantedFault(name: $0.rawValue, rule: $0.rule, level: .raft)
            }
            all += PlantedStorageFault.allCases.map {
                PlantedFault(name: $0.rawValue, rule: $0.rule, level: .log)
            }
            all += PlantedHistoryFault.allCases.map {
                PlantedFault(name: $0.rawValue, rule: $0.rule, level: .history)
            }
            all += listed(PlantedMessageFault.self)
            all += listed(PlantedReplicationFault.self)
            all += listed(PlantedRoutingFault.self)
            all += listed(PlantedPeeringFault.self)
            all += listed(PlantedNodeFault.self)
            all += listed(PlantedCoordinationFault.self)
            all += listed(PlantedServiceFault.self)
            return all
        #else
            []
        #endif
    }

    public static func named(_ name: String) -> PlantedFault? { all.first { $0.name == name } }

    #if PLANTED_FAULTS
        private static func listed<Fault: DescribedFault>(_ faults: Fault.Type) -> [PlantedFault] {
            faults.allCases.map {
                PlantedFault(name: $0.rawValue, rule: $0.rule, level: .cluster(plan: $0.plan))
            }
        }
    #endif

    func plant(in settings: inout NodeSettings) {
        #if PLANTED_FAULTS
            settings.log.plantedFault = PlantedStorageFault(rawValue: name)
            settings.history.plantedFault = PlantedHistoryFault(rawValue: name)
            settings.replica.plantedFault = PlantedReplicationFault(rawValue: name)
            if settings.replica.plantedFault == .termUsedTwice {
                settings.replica.raft.termsSkippedMaximum = 0
            }
            settings.router.plantedFault = PlantedRoutingFault(rawValue: name)
            settings.peering.plantedFault = PlantedPeeringFault(rawValue: name)
            settings.plantedFault = PlantedNodeFault(rawValue: name)
            settings.plantedRaftFault = PlantedRaftFault(rawValue: name)
            settings.plantedMessageFault = PlantedMessageFault(rawValue: name)
            settings.plantedCoordinationFault = PlantedCoordinationFault(rawValue: name)
            settings.plantedServiceFault = PlantedServiceFault(rawValue: name)
        #endif
    }
}
