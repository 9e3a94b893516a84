public import Base

/// The content of a message in a sealed chat. Only the members' devices can read its bytes.
public struct Ciphertext: Hashable, Sendable, ByteCodable {
    /// Of a message, and of each welcome.
    public static let bytesMaximum: Int = 96 << 10

    public var bytes: Bytes
    /// Makes the message a commit, which is accepted only if the chat has had so many commits.
    public var epoch: UInt64?
    /// Only a commit has them.
    public var welcomes: [CommitWelcome]

    public init(_ bytes: Bytes, epoch: UInt64? = nil, welcomes: [CommitWelcome] = []) {
        self.bytes = bytes
        self.epoch = epoch
        self.welcomes = welcomes
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (bytes, epoch, welcomes) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(bytes, epoch, welcomes) }
}

/// What lets new devices into a sealed chat's MLS group. Only these devices can fetch it.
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
    /// Of one user in a commit, and as many as she can have. Invented devices would displace her
    /// earlier welcomes.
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

/// A welcome as its device gets it.
public struct ReceivedWelcome: Hashable, Sendable, ByteCodable {
    /// Of the commit. The device can read the messages after it.
    public var seq: SequenceNumber
    /// Of the commit.
    public var epoch: UInt64
    public var bytes: Bytes

    public init(seq: SequenceNumber, epoch: UInt64, bytes: Bytes) {
        self.seq = seq
        self.epoch = epoch
        self.bytes = bytes
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (seq, epoch, bytes) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(seq, epoch, bytes) }
}
