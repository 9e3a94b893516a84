extension RunParts {
    /// Faults of hosts, zones and addresses. `SurvivalTrial` kills nodes when the run is nearly
    /// over, so it comes after all components that read from every node.
    static var places: [any RunPart.Type] {
        [PlaceFaults.self, OtherLives.self, SurvivalTrial.self]
    }
}
