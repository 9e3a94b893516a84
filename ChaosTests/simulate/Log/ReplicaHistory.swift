import LogStorage
import Base

/// The state of one group's replicas on this disk after each of their records, with the log as Raft
/// would have it.
struct ReplicaHistory: Sendable {
    struct State: Sendable {
        var replica = ReplicaID.none
        var log: [LogEntry] = []
        var snapshot: SnapshotReference?
    }

    private var states: [State] = [State()]
    /// The ids of all replicas so far.
    private(set) var ids: [ReplicaID] = [.none]

    mutating func apply(_ record: WriteAheadLogRecord) {
        var state = states[states.count - 1]
        switch record {
        case .entries(_, let entries):
            state.log.removeAll { $0.index >= entries[0].index }
            state.log += entries
        case .snapshotInstalled(_, let index, let term, let file):
            let keepsLog = state.log.contains { $0.index == index && $0.term == term }
            if !keepsLog { state.log = [] }
            state.snapshot = SnapshotReference(index: index, term: term, file: file)
        case .replicaCreated(_, let replica):
            state = State(replica: replica)
            ids.append(replica)
        case .replicaRemoved: state = State()
        case .hardState, .compacted: return
        }
        states.append(state)
    }

    /// Starts a new history with the state that recovery has saved.
    mutating func begin(with group: RecoveredGroup) {
        states = [
            State(replica: group.replica, log: group.entries, snapshot: group.snapshot)
        ]
        if !ids.contains(group.replica) { ids.append(group.replica) }
    }

    /// True if a replica once had the state in `group`, so that a learner may start with it.
    func allows(_ group: RecoveredGroup) -> Bool {
        states.contains { state in
            let saved = group.entries
            if let snapshot = group.snapshot {
                let isOwn = state.snapshot == snapshot
                let link = state.log.first { $0.index >= snapshot.index }
                let isThere = link?.index == snapshot.index && link?.term == snapshot.term
                guard isOwn || isThere || saved.isEmpty else { return false }
            }
            guard let first = saved.first else { return true }
            let suffix = state.log.drop { $0.index < first.index }
            return Array(suffix.prefix(saved.count)) == saved
        }
    }
}
