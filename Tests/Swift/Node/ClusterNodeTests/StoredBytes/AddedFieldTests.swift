import Base
import ChatTypes
import Membership
import MembershipWire
import MessageWire
import Messages
import Raft
import Replication
import Testing

@Suite("Bytes of added fields")
struct AddedFieldTests {
    private struct Example: ByteCodable, Equatable {
        var added: Bool? = true
        var anchor = "a"

        init() {}

        func encode(into writer: inout ByteWriter) {
            writer.write(added: .example, added, before: anchor)
        }

        init(from reader: inout ByteReader) throws(DecodeFailure) {
            (added, anchor) = try reader.read(added: .example)
        }
    }

    /// The snapshot of a message group whose only chat has one entry, and has been in format 8.
    private struct ChatSnapshot: ByteCodable, Equatable {
        let snapshot: Bytes

        init(createdIn first: ClusterFormat, membersCount: UInt64) {
            var (machine, effects) = (MessageMachine(group: ReplicaGroupID(1)), [AppliedChange]())
            let (chat, user) = (ChatID(7), UserID(1))
            let members: [ChatMember] = (1...membersCount).map {
                ChatMember(user: UserID($0), role: $0 == 1 ? .owner : .member)
            }
            let creation = MembershipChange.Action.create(
                kind: .group, history: .all, title: "", members: members)
            let steps: [(ClusterFormat, MessageCommand)] = [
                (
                    first,
                    .change(MembershipChange(chat: chat, version: 1, actor: user, action: creation))
                ),
                (.eighth, .mark([Mark(chat: chat, user: user, read: SequenceNumber(1))])),
            ]
            for (index, (format, command)) in zip(UInt64(1)..., steps) {
                let position = AppliedPosition(
                    index: LogIndex(index), time: WallTime(milliseconds: 5),
                    rules: MachineRules(version: MachineRules.newestVersion(in: format)))
                _ = machine.apply(command.encoded(), at: position, into: &effects)
            }
            snapshot = machine.snapshot.encode()
        }

        func encode(into writer: inout ByteWriter) { writer.writeCounted(snapshot) }

        init(from reader: inout ByteReader) throws(DecodeFailure) {
            let bytes: Bytes = try reader.readCounted()
            snapshot = try MessageMachine(group: ReplicaGroupID(1), restoring: bytes).snapshot
                .encode()
        }
    }

    /// Compares by their bytes the values that have no `==`.
    private struct Stored<Value: ByteCodable>: ByteCodable, Equatable {
        let value: Value

        init(_ value: Value) { self.value = value }

        init(from reader: inout ByteReader) throws(DecodeFailure) {
            value = try Value(from: &reader)
        }

        func encode(into writer: inout ByteWriter) { value.encode(into: &writer) }

        static func == (left: Self, right: Self) -> Bool { left.encoded() == right.encoded() }
    }

    /// A query as it is in a section between nodes, after its length.
    private struct ConfirmedQuery: ByteCodable, Equatable {
        let query: RoutedRequest

        init() {
            query = RoutedRequest(
                request: RequestID(6), group: ReplicaGroupID(1), stream: 7, kind: .query,
                payload: "a", confirmation: AddedFieldTests.confirmation)
        }

        func encode(into writer: inout ByteWriter) { writer.writeCounted(query.encoded()) }

        init(from reader: inout ByteReader) throws(DecodeFailure) {
            let bytes: Bytes = try reader.readCounted()
            query = try RoutedRequest(group: ReplicaGroupID(1), decoding: bytes)
        }
    }

    static var confirmation: LeaderConfirmation {
        LeaderConfirmation(
            follower: RaftMember(node: NodeID(1), replica: ReplicaID(2)),
            leader: RaftMember(node: NodeID(3), replica: ReplicaID(4)), term: Term(5))
    }

    private static var formerChat: Stored<UserExtras> {
        var extras = UserExtras()
        extras.recordDeparture(from: ChatID(2))
        return Stored(extras)
    }

    private static var sameSettings: UserChatList {
        var list = UserChatList(
            position: 1, count: 2, partitions: [], updates: UserUpdateList(through: LogIndex(3)))
        list.hasSameSettings = true
        return list
    }

    private static var freedDeparture: Stored<UserExtras> {
        var extras = UserExtras()
        extras.recordDepartures(fromFreed: [(LogIndex(300), ChatID(2)), (LogIndex(200), ChatID(5))])
        return Stored(extras)
    }

    private static var blockedStranger: Stored<FriendList> {
        var friends = FriendList()
        friends.block(UserID(2), asStranger: true)
        return Stored(friends)
    }

    private static var suspendedKey: ServerKey {
        var key = ServerKey(
            id: DeviceID(1), bot: UserID(2), name: "a", rights: [],
            created: WallTime(milliseconds: 3))
        key.isSuspended = true
        return key
    }

    private static var receiptsForWriter: DeliveryEvent {
        DeliveryEvent.receipts(
            [], readers: [UserID(1), UserID(2)], writers: [UserID(2)], membersCount: 33)
    }

    /// Its group has one more attachment than a page lists. None of them has parts yet.
    private static var listingLedger: Stored<BucketLedger> {
        var (machine, effects) = (MessageMachine(group: ReplicaGroupID(1)), [AppliedChange]())
        let upload = Upload(owner: UserID(1), name: "a", type: "b", bytesCount: 3)
        var commands: [AttachmentCommand] = (0...BucketLedger.pagePartsCount).map {
            AttachmentCommand.create(AttachmentID(UInt64($0 + 1)), upload, quotaBytes: .max)
        }
        commands.append(.bucket(.turnOn(address: "a")))
        for (index, command) in zip(UInt64(1)..., commands) {
            let position = AppliedPosition(
                index: LogIndex(index), time: WallTime(milliseconds: 5),
                rules: MachineRules(version: MachineRules.newestVersion(in: .eighth)))
            _ = machine.apply(
                MessageCommand.attachment(command).encoded(), at: position, into: &effects)
        }
        guard let ledger = machine.bucketLedger else { unreachable("the bucket is not on") }
        return Stored(ledger)
    }

    /// A value in which the field is set, and the format that has added it. A new field does not
    /// compile without them.
    private static func sample(
        of field: AddedField
    ) -> (value: any ByteCodable & Equatable, format: ClusterFormat) {
        switch field {
        case .example: (Example(), .eighth)
        case .digestBoundary: (ChatSnapshot(createdIn: .seventh, membersCount: 1), .eighth)
        case .leaderConfirmation: (ConfirmedQuery(), .eighth)
        case .viewerScope: (Viewer(UserID(1), scope: .relatedOrListed), .eighth)
        case .formerChats: (formerChat, .eighth)
        case .blockedStrangers: (blockedStranger, .eighth)
        case .suspendedKey: (suspendedKey, .eighth)
        case .frozenChat: (GroupSettings(isFrozen: true), .eighth)
        case .freedChats: (FreedChatSnapshot(), .eighth)
        case .freedDepartures: (freedDeparture, .eighth)
        case .completeFormerMembers:
            (ChatSnapshot(createdIn: .eighth, membersCount: 1_024), .eighth)
        case .sameSettings: (sameSettings, .eighth)
        case .receiptWriters: (receiptsForWriter, .eighth)
        case .firstUnlisted: (listingLedger, .eighth)
        }
    }

    /// Checks that the value is read back, alone and twice in a list, and returns its bytes.
    private static func checkedBytes<Value: ByteCodable & Equatable>(
        of value: Value
    ) throws -> Bytes {
        #expect(try Value(decoding: value.encoded()) == value)
        var writer = ByteWriter()
        writer.write(list: [value, value])
        var reader = ByteReader(writer.take())
        #expect(try [Value](from: &reader) == [value, value] && reader.isAtEnd)
        return value.encoded()
    }

    @Test("each field has a sample, which is read and written the same")
    func bytes() throws {
        var recordings: [ClusterFormat: FormatRecording] = [:]
        for field in AddedField.allCases {
            let (value, format) = Self.sample(of: field)
            let bytes = try Self.checkedBytes(of: value)
            let marker = [0xFF, UInt8(field.rawValue & 0xFF), UInt8(field.rawValue >> 8), 0xFF]
            #expect(bytes.array.firstRange(of: marker) != nil, "the sample does not set \(field)")
            recordings[format, default: FormatRecording()].add("\(field)", bytes)
        }
        for (format, recording) in recordings {
            try recording.compare(with: "added-fields.txt", of: format)
        }
    }
}
