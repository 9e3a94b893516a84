public import Base

/// Keeps apart clusters that have the same name and secret, such as a cluster and its restored
/// copy.
///
/// A `ClusterID` has two halves, a random nonce and the origin, which tells a restored cluster from
/// its source. A node may not know them yet. Two ids fit unless they differ in a half that both
/// have. A link, the connection to a peer, is open only while the ids of its two nodes fit.
///
/// A node takes the halves that it lacks from a peer whose id fits. It can trust the peer, because
/// the two know each other from the node list or a configuration file. It then tells its new id to
/// all peers before it sends them anything else, because theirs may no longer fit.
extension PeeringInstance {
    public var clusterID: ClusterID { identity.clusterID }

    /// Takes the halves of `id` that this node lacks. An id that does not fit changes nothing.
    public mutating func adopt(
        _ id: ClusterID, at moment: Moment, into directives: inout [PeeringDirective]
    ) {
        guard id.fits(clusterID), clusterID.completed(by: id) != clusterID else { return }
        identity.clusterID = clusterID.completed(by: id)
        directives.append(.identified(clusterID))
        for index in links.indices {
            guard case .open(let connection, _) = links[index].state else { continue }
            if links[index].peerID.fits(clusterID) {
                tellID(onLink: index, at: moment, into: &directives)
            } else {
                turnAway(links[index].peerID, onLink: index, connection, moment, &directives)
            }
        }
    }

    /// Handles the cluster id of an authenticated peer. Returns false if the id does not fit, and
    /// the connection was closed.
    @discardableResult mutating func takeID(
        _ id: ClusterID, onLink index: Int, _ connection: ConnectionID, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) -> Bool {
        guard id.fits(clusterID) else {
            turnAway(id, onLink: index, connection, moment, &directives)
            return false
        }
        links[index].peerID = id
        adopt(id, at: moment, into: &directives)
        return true
    }

    mutating func takeID(
        in frame: PeerFrame, onLink index: Int, _ connection: ConnectionID, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        do throws(DecodeFailure) {
            let id = try ClusterID(decoding: frame.payload)
            takeID(id, onLink: index, connection, at: moment, into: &directives)
        } catch {
            reject(connection, .frame(.undecodable(error)), at: moment, into: &directives)
        }
    }

    func tellID(onLink index: Int, at moment: Moment, into directives: inout [PeeringDirective]) {
        guard case .open(_, let peer) = links[index].state else { return }
        send(.clusterID, clusterID.encoded(), to: peer, onLink: index, moment, &directives)
    }

    /// Closes the connection of a peer whose cluster id `id` does not fit this node's.
    mutating func turnAway(
        _ id: ClusterID, onLink index: Int, _ connection: ConnectionID, _ moment: Moment,
        _ directives: inout [PeeringDirective]
    ) {
        let peer = links[index].peer
        reject(connection, .otherClusterID(peer, id, own: clusterID), at: moment, into: &directives)
        directives.append(.metOtherCluster(peer, id))
    }

    // MARK: Proofs

    /// This node's proof that it knows the cluster's secret. The proof also covers its cluster id.
    ///
    /// - Parameter id: nil if the other node runs an old release without cluster ids.
    func proof(
        as speaker: PeerAuthenticator.Speaker, of id: ClusterID?,
        over transcript: PeerAuthenticator.Transcript
    ) -> PeerProof {
        PeerProof(
            nonce: speaker == .dialer ? transcript.dialerNonce : transcript.acceptorNonce,
            code: authenticator.code(speaker, of: id, over: transcript), clusterID: id)
    }

    func isRight(
        _ proof: PeerProof, from speaker: PeerAuthenticator.Speaker,
        over transcript: PeerAuthenticator.Transcript
    ) -> Bool {
        authenticator.isRight(proof.code, from: speaker, of: proof.clusterID, over: transcript)
    }
}
