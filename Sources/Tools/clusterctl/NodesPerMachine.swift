/// The option `--nodes-per-machine` of `cluster create` and `node add`.
enum NodesPerMachine {
    static let flag = "--nodes-per-machine"
    private static let counts = 1...64

    /// Nil if the option is not given.
    static func count(in arguments: CommandArguments) throws(ControlFailure) -> Int? {
        guard let text = arguments.options[flag] else { return nil }
        guard let count = Int(text), counts.contains(count) else {
            throw .usage(
                "\(flag) \(text): it must be a whole number from 1 to \(counts.upperBound)")
        }
        return count
    }
}
