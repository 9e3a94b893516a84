import Base

/// Lets both sides log why a peer of a release before `ClusterFormat.oldestServed` cannot connect.
/// The handshake begins with the dialer's *hello*, which lists the cluster formats that the dialer
/// accepts.
///
/// An older peer logs this node's formats only when it refuses this node's hello, and it then
/// closes the connection without an answer. This node learns the peer's formats only from the
/// peer's hello, or from its answer to a hello that offers one of them. So each side must get one
/// hello or answer that it cannot accept.
///
/// A node whose cluster has passed `ClusterFormat.oldestServed` offers no old format. It learns an
/// older peer's formats from that peer's hellos and calls.
extension PeeringInstance {
    /// After the peer has closed a handshake, the next hello offers the old formats too. An older
    /// peer then answers in its newest format. The link's decoder refuses that answer, so no link
    /// opens in an old format. Other peers choose the same format as for any hello.
    func offeredFormats(on link: PeerLink) -> ClosedRange<ClusterFormat> {
        guard identity.formats.contains(.oldestServed) else { return identity.formats }
        let mayBeOlder: Bool =
            if case .rejected(let reason) = link.refusal {
                reason.olderPeer != nil
            } else {
                link.refusal == .closedByPeer
            }
        guard mayBeOlder else { return identity.formats }
        return ClusterFormat.supported.lowerBound...identity.formats.upperBound
    }

    /// Why a frame that cannot be read closes the connection. An answer to a hello in an old format
    /// is reported as a mismatch of formats, and not as a damaged frame.
    func rejection(for failure: PeerFrameFailure, on connection: ConnectionID) -> PeerRejection {
        guard case .version(let version) = failure, ClusterFormat(version) < .oldestServed,
            let index = links.index(with: connection), case .greeting = links[index].state
        else { return .frame(failure) }
        let format: ClusterFormat = ClusterFormat(version)
        return .noCommonFormat(links[index].peer, format...format, own: identity.formats)
    }

    /// Sends an older peer a hello that offers only the formats that this node accepts, so that the
    /// peer logs them. That works whichever node should dial, because the peer compares the formats
    /// first. The hello goes over a separate test connection (`Trial`).
    mutating func showFormats(
        after reason: PeerRejection, at now: Instant, into directives: inout [PeeringDirective]
    ) {
        guard let peer = reason.olderPeer, let index = consensusLink(to: peer),
            !links[index].isOpen, links[index].detour == nil,
            !trials.values.contains(where: { $0.link == index })
        else { return }
        beginTrial(index, at: now, into: &directives)
    }
}

extension PeerRejection {
    /// The peer, if it was refused because it reads no format that this program serves.
    var olderPeer: NodeID? {
        guard case .noCommonFormat(let peer, let formats, _) = self else { return nil }
        return formats.upperBound < .oldestServed ? peer : nil
    }
}
