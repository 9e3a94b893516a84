import Base

/// Replaces pings and keep-alives on a link of format 2, whose program knows neither.
///
/// The question is a request for a group that no cluster has. The peer refuses it in every state,
/// with a reply on its bulk channel. The group's number names the channel of the question.
enum PeerQuestion {
    /// The kind of request that only reads.
    private static let query: UInt8 = 2

    /// Nodes use the highest number for questions about themselves.
    private static func group(of channel: PeerChannel) -> ReplicaGroupID {
        ReplicaGroupID(.max - 1 - UInt32(channel.rawValue))
    }

    /// A request as format 2 writes it: number, stream, kind, payload.
    static func section(number: UInt64, on channel: PeerChannel, payload: Bytes) -> PeerSection {
        var writer = ByteWriter(reserving: 24 + payload.count)
        writer.write(number)
        writer.write(UInt64(0))
        writer.write(query)
        writer.writeCounted(payload)
        return PeerSection(kind: .request, group: group(of: channel), body: writer.take())
    }

    /// The channel whose question `section` answers; nil for all other sections.
    static func channel(answeredBy section: PeerSection) -> PeerChannel? {
        guard section.kind == .reply else { return nil }
        return PeerChannel.allCases.first { group(of: $0) == section.group }
    }
}
