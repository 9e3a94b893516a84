import AdminWire

// The manual's page on sizing says how each cost was measured, and on which machine.
extension PlanCosts {
    static let measured = PlanCosts([
        .accountMemory: 699, .chatMemory: 2_045, .connectionMemory: 1_488, .connectionTime: 4.3,
        .deliveryNetwork: 308, .deliveryTime: 26, .logInTime: 71_000, .messageDisk: 17,
        .messageNetwork: 376, .messageTime: 44,
    ])

    /// Bytes in snapshots. They do not depend on the machine, so no file of costs has them.
    enum Snapshot {
        static let account = 375.0
        static let chatInMembershipGroup = 120.0
        static let chatInMessageGroup = 85.0
    }
}
