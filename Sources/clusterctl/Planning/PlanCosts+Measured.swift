import AdminWire

extension PlanCosts {
    /// The manual's page on sizing says how each was measured, and on which machine.
    static let measured = PlanCosts([
        .accountMemory: 706, .chatMemory: 1_657, .connectionMemory: 1_488, .connectionTime: 3.7,
        .deliveryNetwork: 328, .deliveryTime: 24, .logInTime: 64_500, .messageDisk: 17,
        .messageNetwork: 375, .messageTime: 51,
    ])
}
