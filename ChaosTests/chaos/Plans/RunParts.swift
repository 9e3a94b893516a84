/// All `RunPart`s, in the order in which they are called.
enum RunParts {
    static var all: [any RunPart.Type] {
        let faults = signals + networks + disks + operators + losses
        return faults + clients + observers + places + files
    }

    private static var signals: [any RunPart.Type] {
        [SignalFaults.self, Suspensions.self, ElectionFaults.self]
    }

    static var nemeses: [Nemesis] { all.flatMap { $0.nemeses } }
}
