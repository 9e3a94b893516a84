/// The options of `chatbench compare`.
public struct CompareSettings: Hashable, Sendable {
    public var files: [String] = []
    /// Whether to fail if Rookery misses one of its performance targets.
    public var isChecked = false
    /// Whether to print only the names of the systems with which Rookery is compared.
    public var listsPeers = false

    public init() {}

    mutating func take(_ argument: String) throws(BenchFailure) {
        switch argument {
        case "--check": isChecked = true
        case "--peers": listsPeers = true
        case _ where argument.hasPrefix("-"):
            throw .usage("unknown option \"\(argument)\"\n\n\(HelpTopic.compare.text)")
        default: files.append(argument)
        }
    }

    func checked() throws(BenchFailure) -> CompareSettings {
        guard listsPeers || !files.isEmpty else {
            throw .usage("compare needs files with figures\n\n\(HelpTopic.compare.text)")
        }
        return self
    }
}
