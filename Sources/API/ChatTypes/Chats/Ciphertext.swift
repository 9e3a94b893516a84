public import Base

/// The content of a message in a sealed chat, which is an end-to-end encrypted chat. Only the
/// members' devices can read its bytes.
///
/// Commits, proposals, epochs, welcomes and GroupInfos are those of MLS (RFC 9420) here.
public struct Ciphertext: Hashable, Sendable, ByteCodable {
    /// The largest size of a message, a proposal, a welcome or a GroupInfo.
    public static let bytesMaximum: Int = 96 << 10
    /// The largest size of an MLS commit with its welcomes and its GroupInfo. A commit can have a
    /// secret for each device, so it needs more than a message.
    public static let commitBytesMaximum: Int = bytesMaximum + CommitWelcome.totalBytesMaximum

    public var bytes: Bytes
    /// Makes the message an MLS commit. The chat accepts it only if it has had exactly this many
    /// commits, so two concurrent commits cannot both succeed.
    public var epoch: UInt64?
    /// The welcomes for new devices. Only an MLS commit has any.
    public var welcomes: [CommitWelcome]

    // The next three fields exist since cluster format 4.

    /// For a message that is not a commit: the chat accepts it only in this epoch. The entry does
    /// not store it.
    public var inEpoch: UInt64?
    /// Makes the message a proposal of MLS, which needs `inEpoch`.
    public var isProposal = false
    /// A commit's GroupInfo, which lets a member's device join the MLS group by itself.
    public var groupInfo: Bytes?

    public init(_ bytes: Bytes, epoch: UInt64? = nil, welcomes: [CommitWelcome] = []) {
        self.bytes = bytes
        self.epoch = epoch
        self.welcomes = welcomes
    }

    /// Whether it is a commit or a proposal, which RFC 9420 calls handshake messages. A device
    /// needs all of them to read on, so they are never changed or removed.
    public var isHandshake: Bool { epoch != nil || isProposal }

    /// Whether a field is set that cluster format 4 has added. Only then does the encoding have
    /// these fields, after `ByteWriter.additionTag`, so other values keep their older bytes.
    private var hasAdditions: Bool { inEpoch != nil || isProposal || groupInfo != nil }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(try reader.readCounted())
        if try reader.skipAdditionTag() {
            (inEpoch, isProposal, groupInfo) = try reader.readFields()
            try reader.expect(hasAdditions, "a ciphertext without fields of format 4")
        }
        (epoch, welcomes) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) {
        writer.writeCounted(bytes)
        if hasAdditions {
            writer.write(tag: ByteWriter.additionTag, inEpoch, isProposal, groupInfo)
        }
        writer.write(epoch, welcomes)
    }
}

/// An MLS welcome, which lets new devices into a sealed chat's MLS group. Only these devices can
/// fetch it.
public struct CommitWelcome: Hashable, Sendable, ByteCodable {
    public struct Recipient: Hashable, Sendable, ByteCodable {
        public var user: UserID
        public var device: DeviceID

        public init(user: UserID, device: DeviceID) {
            self.user = user
            self.device = device
        }

        public init(from reader: inout ByteReader) throws(DecodeFailure) {
            (user, device) = try reader.readFields()
        }

        public func encode(into writer: inout ByteWriter) { writer.write(user, device) }
    }

    /// Both limits count for all welcomes of a commit together.
    public static let recipientsMaximum: Int = 1_000
    public static let totalBytesMaximum: Int = 256 << 10
    /// The most devices of one user that a commit's welcomes may name. No user can have more
    /// devices. A chat keeps only a limited number of welcomes for each user, so without this limit
    /// a sender could invent devices to displace that user's earlier welcomes.
    public static let userDevicesMaximum: Int = 32

    public var bytes: Bytes
    public var recipients: [Recipient]

    public init(_ bytes: Bytes, to recipients: [Recipient]) {
        self.bytes = bytes
        self.recipients = recipients
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (bytes, recipients) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(bytes, recipients) }
}

/// A welcome or a GroupInfo as a device gets it.
public struct ReceivedWelcome: Hashable, Sendable, ByteCodable {
    /// The position of the MLS commit. The device can read the messages after it.
    public var seq: SequenceNumber
    /// The epoch of the MLS commit.
    public var epoch: UInt64
    public var bytes: Bytes
    /// The commit's attachments, such as the ratchet tree. They are not part of this type's
    /// encoding: `MessageAnswer` encodes them.
    public var attachments: [String] = []

    public init(seq: SequenceNumber, epoch: UInt64, bytes: Bytes, attachments: [String] = []) {
        self.seq = seq
        self.epoch = epoch
        self.bytes = bytes
        self.attachments = attachments
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (seq, epoch, bytes) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(seq, epoch, bytes) }
}
