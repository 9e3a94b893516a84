/// One znode as a register: a number, and a version that counts the writes. Both begin at 0.
///
/// No two writes have the same value. So the answers in a history say which write has made which
/// version. The model lets a write of unknown outcome make only the version at which its value was
/// seen, or else a version that no answer has shown. Without that, the search would try each subset
/// of those writes at each step.
struct ZnodeModel: SequentialModel {
    struct State: Hashable, Sendable {
        var value: Int64 = 0
        var version: Int64 = 0
    }

    enum Input: Sendable {
        case read
        case write(Int64, ifVersion: Int64?)
    }

    enum Output: Equatable, Sendable {
        /// The znode after the operation.
        case state(State)
        case badVersion
        /// The znode is missing, or has something else than a number.
        case impossible
    }

    let initial = State()
    /// The version at which each value was seen, and the set of these versions. Both are only for
    /// lookups: their order is random.
    private var seenVersions: [Int64: Int64] = [:]
    private var explainedVersions: Set<Int64> = []
    private var highestVersion: Int64 = 0

    init(for history: [Operation<Input, Output>]) {
        for case .state(let state)? in history.map(\.returned?.output) {
            seenVersions[state.value] = state.version
            explainedVersions.insert(state.version)
            highestVersion = max(highestVersion, state.version)
        }
    }

    func state(after input: Input, answered output: Output?, in state: State) -> State? {
        guard case .write(let value, let expected) = input else {
            return output == nil || output == .state(state) ? state : nil
        }
        guard expected ?? state.version == state.version else {
            return output == nil || output == .badVersion ? state : nil
        }
        let next = State(value: value, version: state.version + 1)
        if let output { return output == .state(next) ? next : nil }
        if let seen = seenVersions[value] { return seen == next.version ? next : nil }
        // No client has seen this write. Such writes only explain refusals with `badVersion`.
        // Clients name only versions that they have seen, so one version above the highest of those
        // explains every refusal.
        guard state.version <= highestVersion else { return nil }
        return explainedVersions.contains(next.version) ? nil : next
    }
}
