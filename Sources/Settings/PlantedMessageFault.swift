#if PLANTED_FAULTS
    /// Faults in the message groups that the simulator must find.
    public enum PlantedMessageFault: String, Hashable, Sendable, CaseIterable {
        /// A repeated message is not looked for among the sealed entries.
        case sealedIDsForgotten
        /// A lookup ignores that an id may be ahead of its entry.
        case aheadIgnored
        /// The ids of a member who has left are forgotten.
        case leaverForgotten
        /// A repeated membership change is applied again.
        case changeMadeAgain
        /// A chat is missing in the lists of members who were added after its creation.
        case joinNotListed
        /// A mention of all members is not counted.
        case mentionOfAllUncounted
        /// A member may edit the messages of others.
        case anybodyEdits
        /// An amendment is decided as if its message had no sealed ones.
        case sealedAmendmentsIgnored
        /// Pages show sealed messages as they were sent.
        case pagesSkipSealedAmendments
        /// A group does not note which attachments its messages have.
        case attachmentUseForgotten
        /// A download begins where its part does, and not at the offset that was asked for.
        case partOffsetIgnored
        /// A purge also takes the text of the message after a deleted one.
        case purgeTakesNeighbour
    }
#endif
