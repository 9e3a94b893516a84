extension RunParts {
    /// The components that watch the run for its checkers.
    static var observers: [any RunPart.Type] {
        [Sightings.self, ProblemLists.self, Probes.self, FaultLogFile.self]
    }
}
