import Credentials
import Base

/// Proves and checks knowledge of the cluster's secret, for one connection.
///
/// The proof is an HMAC, called a code. It covers both nonces, both nodes with their incarnations,
/// the channel (which of the two connections between the nodes this is), the side that makes the
/// proof and that side's cluster id. So no code can be replayed on another connection, or reflected
/// to the node that made it.
struct PeerAuthenticator: Sendable {
    /// The side that makes a proof: the node that has opened the connection, or the other one.
    enum Speaker: UInt8 { case dialer = 1, acceptor = 2 }

    /// What both sides know once both nonces are exchanged.
    struct Transcript {
        var dialer: NodeID
        var acceptor: NodeID
        var channel: PeerChannel
        var dialerIncarnation: Incarnation
        var acceptorIncarnation: Incarnation
        var dialerNonce: PeerNonce
        var acceptorNonce: PeerNonce
    }

    private let hmac: HMAC

    init(secret: Bytes) { hmac = HMAC(key: secret) }

    /// - Parameter id: nil if the other node runs an old release without cluster ids. Only a call,
    ///   which is a single question and its answer, is possible with such a node.
    func code(_ speaker: Speaker, of id: ClusterID?, over transcript: Transcript) -> Bytes {
        var writer = ByteWriter(reserving: 80)
        writer.writeCounted("rookery peer greeting 1")
        writer.write(speaker.rawValue)
        writer.write(transcript.dialer.rawValue)
        writer.write(transcript.acceptor.rawValue)
        writer.write(transcript.channel.rawValue)
        writer.write(transcript.dialerIncarnation.rawValue)
        writer.write(transcript.acceptorIncarnation.rawValue)
        transcript.dialerNonce.encode(into: &writer)
        transcript.acceptorNonce.encode(into: &writer)
        if let id { writer.write(id) }
        return hmac.code(for: writer.take())
    }

    /// Checks a code in constant time, so that the duration reveals nothing about the right one.
    func isRight(
        _ code: Bytes, from speaker: Speaker, of id: ClusterID?, over transcript: Transcript
    ) -> Bool {
        ConstantTime.equal(code, self.code(speaker, of: id, over: transcript))
    }
}
