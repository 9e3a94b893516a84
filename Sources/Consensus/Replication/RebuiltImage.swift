public import Base
import Raft

/// The first state of a replica group that has lost every replica, and is therefore rebuilt from a
/// backup or as an empty group. The rebuilt group begins with one voter.
public struct RebuiltImage: Sendable {
    public typealias Outcome = Result<RebuiltImage, RebuildFailure>

    fileprivate let image: SuccessorImage
    /// The era of the state's last timeline. An era counts the group's recoveries, so the rebuilt
    /// group must continue in a later one.
    public let era: Era
    /// The state's last history flush. The replica needs the history files up to there.
    public let flush: HistoryFlush
    /// The attachment parts that the state needs on the disk.
    public let parts: [AttachmentPart]
    /// The groups from which this one was split; nil if there are none.
    public let descent: Descent?

    /// The image for a replica whose first term is in `era`, so that it can never lead in an older
    /// era.
    ///
    /// The snapshot itself keeps term 1, of the first era. That is because the group's new timeline
    /// begins after the last log entry of an earlier era. So the whole snapshot counts as history
    /// from before the group lost its replicas.
    public func image(in era: Era) -> SuccessorImage {
        SuccessorImage(material: image.material, restored: image.restored, term: Term(firstOf: era))
    }
}

/// Why a backup's state cannot be that of the group.
public enum RebuildFailure: Error, Hashable, Sendable, CustomStringConvertible {
    case undecodable(DecodeFailure)
    case otherGroup
    /// Some nodes may be unable to read the state, because its format is newer than the cluster's.
    case newerFormat(ClusterFormat)

    public var description: String {
        switch self {
        case .undecodable(let failure): "cannot decode the state: \(failure)"
        case .otherGroup: "the state is that of another group, or has other partitions"
        case .newerFormat(let format):
            "the backup has format \(format.digits), which the cluster does not write yet: run"
                + " \"clusterctl upgrade finish\" first, or use an older backup"
        }
    }
}

/// Makes a `RebuiltImage.Outcome` on a worker thread.
public struct RebuiltImageMaking<Machine: ReplicatedMachine>: MachineRestoration {
    public enum Source: Sendable {
        /// The bytes of a `CapturedState`.
        case captured(Bytes, at: LogIndex)
        /// The state of this group before any command, with its ancestors if it came from a split.
        case empty(Machine, Descent?)
    }

    /// The group and its partitions.
    private let share: GroupShare
    private let source: Source
    private let wanted: MachineRules
    private let voter: (node: NodeID, replica: ReplicaID)

    /// - Parameter wanted: the rules that the cluster runs with now. They replace the backup's
    ///   rules, of which only the timelines and the ancestors stay.
    public init(
        _ share: GroupShare, from source: Source, under wanted: MachineRules,
        voter: (node: NodeID, replica: ReplicaID)
    ) {
        self.share = share
        self.source = source
        self.wanted = wanted
        self.voter = voter
    }

    public func restore() -> any Sendable {
        do throws(RebuildFailure) {
            return RebuiltImage.Outcome.success(try make())
        } catch {
            return RebuiltImage.Outcome.failure(error)
        }
    }

    private func make() throws(RebuildFailure) -> RebuiltImage {
        var rules = wanted
        switch source {
        case .empty(let machine, let descent):
            rules.descent = descent
            let state = StateImage(
                time: WallTime(milliseconds: 0), rules: rules, machine: machine.snapshot.encode())
            return try image(of: state, at: LogIndex(1))
        case .captured(let bytes, let index):
            var state: StateImage
            do throws(DecodeFailure) {
                state = try StateImage(captured: bytes)
            } catch {
                throw .undecodable(error)
            }
            // The backup must be of this group: not ended by a split, and with the same partitions.
            // For a group without ancestors, these follow from the number of message groups with
            // which the cluster began (`shardsCount`, 0 if unknown).
            guard state.rules.end == nil, state.rules.descent?.share ?? share == share,
                state.rules.descent != nil
                    || [0, rules.shardsCount].contains(state.rules.shardsCount)
            else { throw .otherGroup }
            guard state.rules.format <= rules.format else { throw .newerFormat(state.rules.format) }
            (rules.timelines, rules.descent) = (state.rules.timelines, state.rules.descent)
            state.rules = rules
            return try image(of: state, at: index)
        }
    }

    /// Decodes the state machine from its bytes, as each later start of the replica will.
    private func image(
        of state: StateImage, at index: LogIndex
    ) throws(RebuildFailure) -> RebuiltImage {
        var state = state
        var machine: Machine
        do throws(DecodeFailure) {
            machine = try Machine(group: share.group, restoring: state.machine)
            // Objects in the bucket may have been deleted since the backup. So the state forgets
            // the bucket, and all attachment parts go onto the disk.
            if machine.replaceBucket(with: nil) {
                state.machine = machine.snapshot.encode()
                machine = try Machine(group: share.group, restoring: state.machine)
            }
        } catch {
            throw .undecodable(error)
        }
        machine.follow(state.rules)
        var writer = ByteWriter()
        for piece in state.body { writer.writeRaw(piece) }
        let position = SnapshotPosition(index: index, term: Term(1))
        let member = RaftMember(node: voter.node, replica: voter.replica)
        let material = SnapshotMaterial(
            group: share.group, position: position, origin: .own,
            configuration: RaftConfiguration(voters: [member]), body: writer.take())
        return RebuiltImage(
            image: SuccessorImage(
                material: material, restored: StoredRestoration<Machine>.Outcome.success(machine),
                term: position.term),
            era: state.rules.timelines.current?.era ?? .first, flush: machine.lastFlush,
            parts: machine.flushedContents.parts, descent: state.rules.descent)
    }
}
