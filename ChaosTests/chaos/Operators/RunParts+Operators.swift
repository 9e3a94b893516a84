extension RunParts {
    /// Operators' steps, and the comparison of all replicas.
    static var operators: [any RunPart.Type] {
        [
            GroupSteps.self, LimitSteps.self, OtherShards.self, RosterSteps.self, UpgradeSteps.self,
            GrowthSteps.self, PlacementSteps.self, SecretRotation.self, PlanCommands.self,
            SettingSteps.self, ReplicaComparison.self,
        ]
    }
}
