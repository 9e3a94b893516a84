public import Base

/// One message within a frame, about one replica group. The module that owns the kind defines the
/// body.
public struct PeerSection: Hashable, Sendable {
    public enum Kind: UInt8, Sendable {
        /// A Raft message.
        case consensus = 1
        /// A request for the group's leader.
        case request = 2
        /// The answer to a `request`.
        case reply = 3
        /// A node wants the group's entries streamed to it.
        case subscribe = 4
        /// Entries of the stream.
        case delivery = 5
        /// The sending node says which users are connected to it.
        case connectedUsers = 6
        /// A piece of a snapshot.
        case snapshot = 7
        /// The receiver's answer to a piece of a snapshot.
        case snapshotResult = 8
        /// The leader's node asks the receiver to create a replica.
        case createReplica = 9
        /// The answer to `createReplica`, with the new replica's id.
        case replicaCreated = 10
        /// The node that should lead the group asks the present leader to transfer the leadership.
        case claim = 11
        /// A node without a replica asks for the group's leader.
        case whoLeads = 12
        /// The leader, as far as the sender knows.
        case leads = 13
        /// A command of a client of the coordination service, for the group's leader.
        case proposal = 14
        /// A `proposal` has failed at the leader, or its result is unknown.
        case proposalFailed = 15
        /// The ZooKeeper sessions from which the sender has had requests lately.
        case touches = 16
        /// How far the sender's and the receiver's write-ahead logs reach, as the sender knows it.
        /// This reveals a disk that was set back to an older state.
        case logReport = 17
        /// A leader that should not lead, for example because its disk is nearly full, asks a voter
        /// to send a `claim`.
        case offer = 18
        /// The sender knows all revocations of tokens up to this log index.
        case revocationsKnown = 19
        /// The answer to `proposalFailed`: the sender has stopped sending the commands of that
        /// client's connection, so the leader no longer needs to refuse them.
        case proposalsEnded = 20
        /// A `proposal` that only the leader of the named term may accept.
        case proposalInTerm = 21
        /// A ZooKeeper client's `reconfig`, for the group's leader.
        case reconfiguration = 22
        /// The leader has refused a `reconfiguration`.
        case reconfigurationRefused = 23
        /// After a transfer of the leadership, tells the new leader from which ZooKeeper sessions
        /// the previous one has heard nothing in its whole term.
        case silentSessions = 24
        /// A question or an answer about history files.
        case history = 25
        /// A follower tells its leader that its disk is too full to store commands.
        case noSpace = 26
        /// The group has ended in a split, and so has its stream of entries.
        case streamEnd = 96
    }

    public var kind: Kind
    public var group: ReplicaGroupID
    public var body: Bytes
    /// Whether the sender may hold the section back briefly, so that it shares a frame with later
    /// ones. The receiver is not told.
    public var isDeferrable: Bool

    public init(kind: Kind, group: ReplicaGroupID, body: Bytes, isDeferrable: Bool = false) {
        self.kind = kind
        self.group = group
        self.body = body
        self.isDeferrable = isDeferrable
    }

    /// The most bytes of sections in one frame. The count of the sections takes the other 4 bytes.
    public static let encodedBytesMaximum = PeerFrame.payloadBytesMaximum - 4

    /// Bytes that this section takes in a frame: 9 for its kind, group and length, and its body.
    public var encodedBytes: Int { 9 + body.count }

    public static func encode(_ sections: [PeerSection]) -> Bytes {
        var writer = ByteWriter(reserving: encodedBytes(of: sections))
        encode(sections, into: &writer)
        return writer.take()
    }

    static func encodedBytes(of sections: [PeerSection]) -> Int {
        sections.reduce(4) { $0 + $1.encodedBytes }
    }

    static func encode(_ sections: [PeerSection], into writer: inout ByteWriter) {
        writer.write(atMost: encodedBytes(of: sections)) { pen in
            pen.writeLittleEndian(UInt32(sections.count))
            for section in sections {
                pen.write(section.kind.rawValue)
                pen.writeLittleEndian(section.group.rawValue)
                pen.writeCounted(section.body)
            }
        }
    }

    public static func decode(_ payload: Bytes) throws(DecodeFailure) -> [PeerSection] {
        var reader = ByteReader(payload)
        let sections = try reader.readList { (reader) throws(DecodeFailure) in
            let rawKind = try reader.read(UInt8.self)
            guard let kind = Kind(rawValue: rawKind) else {
                throw DecodeFailure.invalid(
                    what: "section kind \(rawKind)", offset: reader.offset - 1)
            }
            return PeerSection(
                kind: kind, group: ReplicaGroupID(try reader.read()),
                body: try reader.readCounted())
        }
        try reader.expectEnd()
        return sections
    }
}
