import AdminWire

extension PlanCosts {
    /// From `chatbench plan-costs`. The manual's page on sizing names the machine.
    static let measured = PlanCosts([
        .accountMemory: 976, .chatMemory: 1_346, .connectionMemory: 1_354, .connectionTime: 3.7,
        .deliveryNetwork: 328, .deliveryTime: 24, .logInTime: 64_500, .messageDisk: 54,
        .messageNetwork: 375, .messageTime: 51,
    ])
}
