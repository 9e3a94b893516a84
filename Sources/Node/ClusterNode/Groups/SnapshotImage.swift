import Base
import Coordination
import LogStorage
import Membership
import Messages
import Raft
import Replication
import Settings

/// The content of a snapshot file to which the write-ahead log refers.
struct SnapshotImage: Sendable {
    var configuration: RaftConfiguration
    /// A `SnapshotBody`: the encoded log time, rules and state machine.
    var body: Bytes
    /// The state machine that was decoded from `body`.
    var restored: (any Sendable)?
}

extension GroupPlan {
    fileprivate func restoration(of body: Bytes) -> any MachineRestoration {
        switch kind {
        case .coordination: StoredRestoration<CoordinationMachine>(group: id, body: body)
        case .membership: StoredRestoration<MembershipMachine>(group: id, body: body)
        case .messages: StoredRestoration<MessageMachine>(group: id, body: body)
        }
    }
}

extension SortedMap<ReplicaGroupID, SnapshotImage> {
    /// Decodes all snapshots. The largest come first, so that threads which share the work end at
    /// about the same time.
    ///
    /// - Parameter restoreAll: runs the decoding jobs, and returns their results in the same order.
    mutating func restore(
        _ groups: [GroupPlan], by restoreAll: ([any MachineRestoration]) -> [any Sendable]
    ) {
        let stored = groups.compactMap { group in self[group.id].map { (group, body: $0.body) } }
            .sorted { $0.body.count > $1.body.count }
        let states = restoreAll(stored.map { $0.0.restoration(of: $0.body) })
        for (image, state) in zip(stored, states) { self[image.0.id]?.restored = state }
    }
}

extension Recovery {
    /// Reads the snapshots to which the write-ahead log refers. If one is damaged or missing, the
    /// group gets a new and empty replica.
    mutating func readSnapshots(
        in files: SortedMap<FileName, Bytes>, of plan: NodePlan, random: inout SeededRandom
    ) -> SortedMap<ReplicaGroupID, SnapshotImage> {
        var images: SortedMap<ReplicaGroupID, SnapshotImage> = SortedMap()
        for group in groups.keys {
            guard let reference = groups[group]?.snapshot else { continue }
            do {
                images[group] = try SnapshotImage(
                    reference, in: files,
                    cluster: LogIdentity.hash(ofClusterName: plan.cluster))
            } catch {
                startOver(
                    group, without: reference.file, because: "\(error)", random: &random)
            }
        }
        return images
    }
}

extension SnapshotImage {
    enum Failure: Error, CustomStringConvertible {
        case missing
        case unreadable(LogStorageFailure)
        /// The bytes are undamaged, but this program cannot decode them.
        case undecodable(DecodeFailure)

        var description: String {
            switch self {
            case .missing: "the file is missing"
            case .unreadable(let failure): "\(failure)"
            case .undecodable(let failure): "cannot decode its configuration: \(failure)"
            }
        }
    }

    init(
        _ reference: SnapshotReference, in files: SortedMap<FileName, Bytes>,
        cluster: UInt64
    ) throws(Failure) {
        guard let bytes = files[reference.file] else { throw .missing }
        let file: SnapshotFile
        do throws(LogStorageFailure) {
            file = try SnapshotFile.decode(bytes, file: reference.file, cluster: cluster)
        } catch {
            throw .unreadable(error)
        }
        invariant(file.body.count == 1, "a decoded snapshot has \(file.body.count) pieces")
        body = file.body[0]
        do throws(DecodeFailure) {
            configuration = try RaftConfiguration(decoding: file.configuration)
        } catch {
            throw .undecodable(error)
        }
    }
}
