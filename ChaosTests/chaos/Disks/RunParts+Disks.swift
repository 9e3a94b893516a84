extension RunParts {
    /// The preloaded library, and harm to files.
    static var disks: [any RunPart.Type] {
        [
            Preloading.self, DiskFaults.self, LogPipes.self, FileHarm.self, GroupWipes.self,
            LossWatch.self,
        ]
    }
}
