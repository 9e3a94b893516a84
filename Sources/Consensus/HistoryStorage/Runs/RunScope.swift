public import Base

/// Says which history files (runs) a group reads: its own, and for earlier flushes those of the
/// groups from which it was split, its ancestors.
///
/// A history file has the entries of consecutive flushes, for all chats of a group. So after a
/// split, each of the parent's files has chats of both successors. Dividing the files during the
/// split would be simplest, but clients would wait while the whole history is rewritten, and the
/// disk would need room for a second copy.
///
/// So both successors read the parent's files where they are. Such a file is shared. The rule is
/// that every flush was made by exactly one group, and its files bear that group's number for ever.
/// No merge joins the flushes of two groups. So a file's name and the group's `Descent` say whether
/// the group can use the file, and no list of files has to be stored. For example, if `g100` ended
/// after flush 20, its successor `g2000` reads flushes 1 to 20 from files of `g100`, and later
/// flushes from its own.
///
/// Sharing for ever would make each new replica of a successor fetch the other successor's chats
/// too. It would also keep texts on the disk that the other successor has purged. So each successor
/// later trims the shared files in the background: it writes a copy with only its own partitions.
/// The copy keeps the ancestor's number, and its name adds the partitions. Nodes trim at different
/// times, so a group accepts every file that has at least its partitions.
///
/// `HistoryStore+Sharing.swift` has the rules for when a shared file may change or go.
public struct RunScope: Hashable, Sendable {
    public let group: ReplicaGroupID
    /// The group's partitions and its ancestors; nil if it did not come from a split.
    public let descent: Descent?

    public init(of group: ReplicaGroupID, descent: Descent?) {
        self.group = group
        self.descent = descent
    }

    /// The groups whose numbers its history files and attachment parts may have, the oldest first.
    public var groups: [ReplicaGroupID] { (descent?.ancestors.map(\.share.group) ?? []) + [group] }

    /// The group that has made the flush. The history files with this flush are named after that
    /// group.
    public func maker(ofFlush flush: UInt64) -> ReplicaGroupID {
        descent?.ancestors.first { flush <= $0.lastFlush.number }?.share.group ?? group
    }

    /// Whether the group can read the history file's flushes from this file. An ancestor's file
    /// must lie within the history that the group has inherited, and have all of the group's
    /// partitions. A name without `partitions` is that of an untrimmed file. A `lineage` is the
    /// random id of a group's first flush, and tells unrelated histories apart.
    public func includes(_ name: RunName) -> Bool {
        guard maker(ofFlush: name.first) == name.group else { return false }
        guard let descent,
            let end = descent.ancestors.first(where: { $0.share.group == name.group })?.lastFlush
        else { return name.partitions == nil }
        return name.last.lineage == end.lineage
            && (name.last.number < end.number || name.last == end)
            && name.partitions?.covers(descent.share.partitions) != false
    }

    /// Whether the history file is an ancestor's, and still has the chats of other groups.
    public func shares(_ name: RunName) -> Bool {
        name.group != group && name.partitions != descent?.share.partitions
    }
}

extension [Run] {
    /// The flushes up to `flush` that these history files lack. Nil unless the files are ascending,
    /// do not overlap, and belong to the history that leads to `flush`.
    public func holes(through flush: HistoryFlush, in scope: RunScope) -> [ClosedRange<UInt64>]? {
        let history = KnownHistory(in: scope, through: flush, stamps: nil)
        var holes: [ClosedRange<UInt64>] = []
        var next: UInt64 = 1
        for name in map(\.name) {
            guard name.first >= next, history.verdict(on: name) == .belongs else { return nil }
            if name.first > next { holes.append(next...name.first - 1) }
            next = name.last.number + 1
        }
        return next <= flush.number ? holes + [next...flush.number] : holes
    }
}
