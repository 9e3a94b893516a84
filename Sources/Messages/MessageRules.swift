internal import Base
import Settings

/// The settings of the state machine that the commands of a chat depend on.
struct MessageRules: Sendable {
    var limits = MachineLimits()
    #if PLANTED_FAULTS
        var plantedFault: PlantedMessageFault?
    #endif

    /// Always false in normal builds.
    var letsAnybodyEdit: Bool {
        #if PLANTED_FAULTS
            plantedFault == .anybodyEdits
        #else
            false
        #endif
    }

    /// Always false in normal builds.
    func ignoresMentions(in body: MessageBody) -> Bool {
        #if PLANTED_FAULTS
            plantedFault == .mentionOfAllUncounted && body.mentionsAll
        #else
            false
        #endif
    }
}
