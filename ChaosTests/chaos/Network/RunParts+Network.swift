extension RunParts {
    /// Planted faults, relays, TLS, and readers at deposed leaders.
    static var networks: [any RunPart.Type] {
        [
            PlantedFaults.self, LinkFaults.self, HeldLinks.self, RunCertificates.self,
            LeaderReaders.self,
        ]
    }
}
