extension RunParts {
    /// Clients beside the workload.
    static var clients: [any RunPart.Type] {
        [
            CoordinationClients.self, HookServer.self, Overload.self, BadClients.self,
            SteadyClients.self, CorrespondingClients.self, RecordingClients.self,
        ]
    }
}
