import Base
import LogStorage

extension RollbackGuard {
    init(_ recovery: Recovery, _ marks: LogMarks?, _ roster: RosterKeeper, at now: Instant) {
        let isUsed = recovery.hasActed || marks != nil && !recovery.isNew
        self.init(
            saved: marks, frame: isUsed ? recovery.log.lastFrame : nil,
            hasReplicas: !recovery.groups.isEmpty, peers: roster.peers, isJoining: roster.isJoining,
            at: now)
    }
}

extension LogMarks {
    /// The file `marks`, and the roster in it. A damaged file is as good as none: peers still
    /// remember, and the tree has the roster.
    static func read(
        in stored: StoredFiles, into directives: inout [NodeDirective]
    ) -> (marks: LogMarks?, roster: Roster) {
        guard let bytes = stored.contents[LogMarks.file] else { return (nil, Roster()) }
        do throws(DecodeFailure) {
            let marks = try LogMarks(decoding: bytes)
            return (marks, try Admission.roster(in: marks.roster))
        } catch {
            directives.append(.observe(.damaged(LogMarks.damage(error))))
            return (nil, Roster())
        }
    }
}

extension Recovery {
    /// Whether the log holds votes or entries. One without them may have ended before it had its
    /// number, and is as good as new.
    var hasActed: Bool {
        groups.values.contains { $0.term > .zero || !$0.entries.isEmpty || $0.snapshot != nil }
    }
}
