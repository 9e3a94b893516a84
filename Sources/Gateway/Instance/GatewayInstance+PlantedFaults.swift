import Settings

// Mistakes made on purpose, so that the simulator can show that it finds them. Always false in
// normal builds.
extension GatewayInstance {
    var welcomesTooEarly: Bool {
        #if PLANTED_FAULTS
            plantedFault == .welcomedBeforeAcknowledged
        #else
            false
        #endif
    }

    var omitsGapsBeforeEntries: Bool {
        #if PLANTED_FAULTS
            plantedFault == .entryBeforeGap
        #else
            false
        #endif
    }

    var forgetsMissingGroups: Bool {
        #if PLANTED_FAULTS
            plantedFault == .missingGroupForgotten
        #else
            false
        #endif
    }

    var forgetsOwnChanges: Bool {
        #if PLANTED_FAULTS
            plantedFault == .ownChangesForgotten
        #else
            false
        #endif
    }

    var resumesWithoutPushes: Bool {
        #if PLANTED_FAULTS
            plantedFault == .resumedWithoutPushes
        #else
            false
        #endif
    }
}
