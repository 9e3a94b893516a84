import AdminWire

// The manual's page on sizing says how each cost was measured, and on which machine.
extension PlanCosts {
    static let measured = PlanCosts([
        .accountMemory: 706, .chatMemory: 1_657, .connectionMemory: 1_488, .connectionTime: 3.7,
        .deliveryNetwork: 328, .deliveryTime: 24, .logInTime: 64_500, .messageDisk: 17,
        .messageNetwork: 375, .messageTime: 51,
    ])

    /// Bytes in snapshots. They do not depend on the machine, so no file of costs has them.
    enum Snapshot {
        static let account = 352.0
        static let chatInMembershipGroup = 113.0
        static let chatInMessageGroup = 67.0
    }
}
