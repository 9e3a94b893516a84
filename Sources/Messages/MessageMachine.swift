public import Base
import Placement
import Settings

/// The state machine of a message group: for each chat its log, its members with their positions,
/// and the known client ids.
public struct MessageMachine: ReplicatedMachine {
    public typealias Effect = AppliedChange

    private struct Totals: Sendable {
        var chats = 0
        var entries = 0
        var remembered = 0
    }

    public let group: ReplicaGroupID
    private var rules = MessageRules()
    /// The partitions of this group: all, as long as the rules do not say how many groups share
    /// them.
    private var ownPartitions = 0..<Limits.partitionsCount
    var partitions: [MessagePartition]
    private(set) var userChats = UserChats()
    private(set) var departures = Departures()
    private(set) var hooks = HookPositions()
    /// Of the last command. The index never decreases.
    private(set) var applied: AppliedPosition
    private var totals = Totals()

    public init(group: ReplicaGroupID) {
        self.group = group
        applied = AppliedPosition(index: .zero, time: WallTime(milliseconds: 0))
        partitions = Array(repeating: MessagePartition(), count: Int(Limits.partitionsCount))
    }

    public init(group: ReplicaGroupID, restoring bytes: Bytes) throws(DecodeFailure) {
        let snapshot = try MessageSnapshot(decoding: bytes)
        self.group = group
        applied = snapshot.applied
        partitions = snapshot.partitions
        hooks = snapshot.hooks
        for partition in partitions {
            totals.chats += partition.chats.count
            for chat in partition.chats {
                totals.entries += chat.entries.count
                totals.remembered += chat.window.count
                for user in chat.readers { userChats.set(chat.chat, of: user, isMember: true) }
                for user in chat.formerMembers {
                    departures.add(chat.chat, of: user, at: chat.changedAt)
                }
            }
        }
    }

    public func needs(_ command: Bytes) -> [MachineKey] { [] }

    public mutating func apply(
        _ command: Bytes, at position: AppliedPosition, into effects: inout [AppliedChange]
    ) -> MessageOutcome {
        applied = AppliedPosition(
            index: max(applied.index, position.index), time: position.time)
        rules.limits = position.rules.limits
        guard !hooks.isEmpty else { return outcome(of: command, into: &effects) }
        let earlier = effects.count
        let outcome = outcome(of: command, into: &effects)
        for case .appended(let chat, let seq, _, _) in effects[earlier...] {
            hooks.noteEntry(seq, of: chat)
        }
        return outcome
    }

    public mutating func follow(_ rules: MachineRules) {
        guard rules.shardsCount > 0 else { return }
        ownPartitions = PartitionMap.balancedShare(
            of: group, shardsCount: Int(rules.shardsCount))
    }

    /// Whether the chat belongs to one of this group's partitions, whether or not it exists.
    func isHere(_ chat: ChatID) -> Bool {
        ownPartitions.contains(PartitionID.of(chat: chat).rawValue)
    }

    public var snapshot: any MachineSnapshot { currentSnapshot }

    public var digest: UInt64 { currentSnapshot.digest }

    private var currentSnapshot: MessageSnapshot {
        var snapshot = MessageSnapshot(applied: applied, partitions: partitions, hooks: hooks)
        #if PLANTED_FAULTS
            if plantedFault == .duplicateWindowLostInSnapshot {
                snapshot.forgottenBelow = DuplicateWindow.minute(of: applied.time) + 2
            }
        #endif
        return snapshot
    }

    #if PLANTED_FAULTS
        /// Snapshots do not contain it, so it must be set again after a restore.
        public var plantedFault: PlantedMessageFault? {
            get { rules.plantedFault }
            set { rules.plantedFault = newValue }
        }
    #endif

    // MARK: Commands

    private mutating func outcome(
        of command: Bytes, into effects: inout [AppliedChange]
    ) -> MessageOutcome {
        let decoded: MessageCommand
        do throws(DecodeFailure) {
            decoded = try MessageCommand(decoding: command)
        } catch {
            return .refused(.undecodable)
        }
        switch decoded {
        case .post(let post):
            guard isHere(post.chat) else { return .refused(.notHere) }
            return carryOut(post, into: &effects)
        case .change(let change):
            guard isHere(change.chat) else { return .refused(.notHere) }
            return MessageOutcome(carryOut(change, into: &effects))
        case .mark(let marks):
            var hasMember = false
            for mark in marks where carryOut(mark, into: &effects) { hasMember = true }
            if hasMember { return MessageOutcome(.marked) }
            return .refused(marks.allSatisfy { isHere($0.chat) } ? .notFound : .notHere)
        case .moveHook(let reader, let spans):
            let known = spans.compactMap { span in find(span.chat).map { (span, $0.head) } }
            hooks.move(reader, past: known)
            return MessageOutcome(.marked)
        }
    }

    private mutating func carryOut(
        _ post: Post, into effects: inout [AppliedChange]
    ) -> MessageOutcome {
        let partition = Int(PartitionID.of(chat: post.chat).rawValue)
        guard let slot = partitions[partition].slot(of: post.chat) else {
            return .refused(.notFound)
        }
        let before = partitions[partition].chats[slot].totals
        let outcome = partitions[partition].chats[slot].post(
            post, at: applied, under: rules, into: &effects)
        let after = partitions[partition].chats[slot].totals
        totals.entries += after.entries - before.entries
        totals.remembered += after.remembered - before.remembered
        return outcome
    }

    private mutating func carryOut(
        _ change: MembershipChange, into effects: inout [AppliedChange]
    ) -> MessageReply {
        let partition = Int(PartitionID.of(chat: change.chat).rawValue)
        guard let slot = partitions[partition].slot(of: change.chat) else {
            return create(change, in: partition, into: &effects)
        }
        #if PLANTED_FAULTS
            var change = change
            if plantedFault == .changeMadeAgain {
                let version = partitions[partition].chats[slot].membersVersion
                change.version = max(change.version, version + 1)
            }
        #endif
        let before = partitions[partition].chats[slot].entries.count
        let reply = partitions[partition].chats[slot].change(change, at: applied, into: &effects)
        totals.entries += partitions[partition].chats[slot].entries.count - before
        list(change, in: partition, slot)
        return reply
    }

    /// Notes who has come or gone by a change that was applied, now or earlier.
    private mutating func list(_ change: MembershipChange, in partition: Int, _ slot: Int) {
        #if PLANTED_FAULTS
            if plantedFault == .joinNotListed, change.version > 1 { return }
        #endif
        for user in change.action.users {
            let isMember = partitions[partition].chats[slot].memberIndex(of: user) != nil
            userChats.set(change.chat, of: user, isMember: isMember)
            if isMember {
                departures.remove(change.chat, of: user)
            } else {
                departures.add(change.chat, of: user, at: applied.index)
            }
        }
    }

    private mutating func create(
        _ change: MembershipChange, in partition: Int, into effects: inout [AppliedChange]
    ) -> MessageReply {
        guard change.version == 1 else { return .refused(.outOfOrder(expected: 1)) }
        guard case .create(let kind, let history, let title, _) = change.action else {
            return .refused(.invalidField("action"))
        }
        var chat = ChatState(chat: change.chat, kind: kind, history: history, title: title)
        let reply = chat.change(change, at: applied, into: &effects)
        partitions[partition].insert(chat)
        list(change, in: partition, partitions[partition].chats.count - 1)
        totals.chats += 1
        totals.entries += 1
        return reply
    }

    /// Returns false and changes nothing if the user is no member of the chat.
    private mutating func carryOut(_ mark: Mark, into effects: inout [AppliedChange]) -> Bool {
        let partition = Int(PartitionID.of(chat: mark.chat).rawValue)
        guard let slot = partitions[partition].slot(of: mark.chat),
            let member = partitions[partition].chats[slot].memberIndex(of: mark.user)
        else { return false }
        let moved = partitions[partition].chats[slot].raise(
            member, delivered: mark.delivered, read: mark.read, at: applied.index)
        if let moved {
            effects.append(
                .marked(moved, left: partitions[partition].chats[slot].unread(of: member)))
        }
        return true
    }

    var countsAnswer: MessageAnswer {
        .counts(
            chats: UInt64(totals.chats), entries: UInt64(totals.entries),
            remembered: UInt64(totals.remembered))
    }
}

extension MembershipChange.Action {
    /// The users who may come or go by it.
    fileprivate var users: [UserID] {
        switch self {
        case .create(_, _, _, let members), .join(let members): members.map(\.user)
        case .leave(let user): [user]
        case .role, .mayWrite: []
        }
    }
}
