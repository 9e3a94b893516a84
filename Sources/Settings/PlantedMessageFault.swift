#if PLANTED_FAULTS
    /// Faults in the message groups that the simulator must find.
    public enum PlantedMessageFault: String, Hashable, Sendable, CaseIterable {
        /// A restored state machine has forgotten the message ids that it has seen.
        case duplicateWindowLostInSnapshot
        /// Message ids are forgotten by their arrival instead of by their own time.
        case idRememberedByArrival
        /// A repeated membership change is applied again.
        case changeMadeAgain
        /// A chat is missing in the lists of members who were added after its creation.
        case joinNotListed
        /// After log time was set back, ids that were forgotten before are accepted a second time.
        case idsLostWhenTimeIsSetBack
        /// A mention of all members is not counted.
        case mentionOfAllUncounted
    }
#endif
