/// All parts of a run, in the order in which they are called.
enum RunParts {
    static var all: [any RunPart.Type] {
        let faults = [SignalFaults.self] + networks + disks + operators + losses
        return faults + clients + observers + places + files
    }

    static var nemeses: [Nemesis] { all.flatMap { $0.nemeses } }
}
