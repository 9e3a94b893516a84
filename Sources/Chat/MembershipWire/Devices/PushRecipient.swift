public import Base
public import ChatTypes

/// A device with push notifications.
public struct PushDevice: Hashable, Sendable, ByteCodable {
    public var device: DeviceID
    public var target: PushTarget

    public init(device: DeviceID, target: PushTarget) {
        self.device = device
        self.target = target
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (device, target) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(device, target) }
}

/// How a user wants to be notified. All lists of chats ascend.
public struct PushRecipient: Hashable, Sendable, ByteCodable {
    public var user: UserID
    public var devices: [PushDevice]
    public var muted: [ChatID]
    /// Chats that notify only of messages that mention the user.
    public var mentionsOnly: [ChatID]
    /// Chats that unread totals leave out.
    public var uncounted: [ChatID]
    /// Archived chats, which unread totals leave out until they get a new message. None of them is
    /// muted.
    public var archived: [ArchivedChat] = []

    public init(
        user: UserID, devices: [PushDevice], muted: [ChatID], mentionsOnly: [ChatID],
        uncounted: [ChatID]
    ) {
        self.user = user
        self.devices = devices
        self.muted = muted
        self.mentionsOnly = mentionsOnly
        self.uncounted = uncounted
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (user, devices, muted, mentionsOnly) = try reader.readFields()
        (uncounted, archived) = try reader.readUncounted()
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(user, devices, muted, mentionsOnly)
        writer.write(uncounted: uncounted, archived: archived)
    }

    /// The most users in one `filteringRecipients` query. The largest answer must fit one frame
    /// between nodes, 16 MiB. With 32 tokens of 4 KiB and all lists of chats full, a
    /// `FilteringRecipient` has about 630 kB.
    public static let usersMaximum = 24
    /// The most users in one `pushRecipients` query, whose answer is smaller.
    public static let unfilteredUsersMaximum = 32
}

/// A `PushRecipient` together with what must neither notify the user nor count as unread.
public struct FilteringRecipient: Hashable, Sendable, ByteCodable {
    public var recipient: PushRecipient
    /// The users whom this user has blocked. This list and `cleared` are ascending.
    public var blocked: [UserID]
    /// The chats whose history the user has cleared, each with the last hidden entry.
    public var cleared: [ClearedChat]
    /// `encode(into:)` leaves this field out, and `MembershipAnswer` writes it. So answers without
    /// chat requests keep the bytes of earlier formats.
    public var requests = RequestedChats()
    /// The partitions with the user's chats, ascending. Before format 5 it has all partitions.
    public var partitions = PartitionID.everyPartition

    public init(_ recipient: PushRecipient, blocked: [UserID] = [], cleared: [ClearedChat] = []) {
        self.recipient = recipient
        self.blocked = blocked
        self.cleared = cleared
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (recipient, blocked, cleared) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(recipient, blocked, cleared) }

    /// Writes all fields. Each partition is written as its distance from the previous one, so most
    /// take one byte.
    func encodeWithPartitions(into writer: inout ByteWriter) {
        writer.write(self, requests == RequestedChats() ? nil : requests)
        writer.writeVarint(count: partitions.count)
        // If the list has all partitions, the count is enough.
        guard partitions.count < Limits.partitionsCount else { return }
        var lowest: UInt16 = 0
        for partition in partitions {
            writer.writeVarint(UInt64(partition.rawValue - lowest))
            lowest = partition.rawValue + 1
        }
    }

    init(withPartitionsFrom reader: inout ByteReader) throws(DecodeFailure) {
        try self.init(from: &reader)
        let requested: RequestedChats? = try reader.readOptional()
        requests = requested ?? RequestedChats()
        let (count, end) = (try reader.readVarint(), UInt64(Limits.partitionsCount))
        try reader.expect(count <= end, "\(count) partitions")
        guard count < end else { return }
        partitions = []
        partitions.reserveCapacity(Int(count))
        var lowest: UInt64 = 0
        for _ in 0..<count {
            let distance = try reader.readVarint()
            try reader.expect(distance < end - lowest, "a partition")
            partitions.append(PartitionID(UInt16(lowest + distance)))
            lowest += distance + 1
        }
    }
}

/// The chat requests that a user has neither accepted nor declined. All lists are ascending, and no
/// chat is in two of them.
public struct RequestedChats: Hashable, Sendable, ByteCodable {
    /// The chat requests that cause one notification each.
    public var ringing: [ChatID]
    /// The chat requests that cause no notification.
    public var silent: [ChatID]
    /// The friends who may have added the user to a group chat within the last day. Such an
    /// addition is no chat request, but should notify the user. The chat's entry for the join names
    /// an author, but cannot replace this list: joins from imports, server keys and repairs have an
    /// author too, and must not notify.
    public var addingFriends: [UserID] = []

    public init(ringing: [ChatID] = [], silent: [ChatID] = []) {
        self.ringing = ringing
        self.silent = silent
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (ringing, silent, addingFriends) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(ringing, silent, addingFriends)
    }
}
