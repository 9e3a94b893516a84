#if PLANTED_FAULTS
    /// Faults in the links between nodes that the simulator must find.
    public enum PlantedPeeringFault: String, Hashable, Sendable, CaseIterable {
        /// Two nodes that cannot reach each other stay apart, although a third one reaches both.
        case noWayAround
        /// A dial without an answer goes on until the kernel gives up.
        case dialNeverEnds
        /// A second process of a node takes the place of the first one, which still lives.
        case secondProcessAdmitted
    }
#endif
