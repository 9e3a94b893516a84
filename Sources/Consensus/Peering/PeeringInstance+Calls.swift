public import Base
import Settings

/// A call is one question and its answer between two nodes that need not be in each other's node
/// list. For example, a new node calls a seed, an address from its configuration file, to ask for
/// admission. Each side sends a *code*: an HMAC which proves that it knows the cluster's secret.
/// In the types that calls share with the handshake, the caller is the *dialer*.
///
///     caller                                acceptor
///       ── hello for node 0 ──────────────────▶
///       ◀── challenge, or otherCluster ────────
///       ── question: code(dialer), bytes ─────▶
///       ◀── answer: bytes ─────────────────────
///
/// The caller closes the connection. All frames are written in `PeerFrame.commonFormat`, so that
/// releases that cannot work together can still tell each other why. If both releases know cluster
/// ids, the challenge ends with the acceptor's cluster id. The question then ends with the caller's
/// cluster id, and the id of the node that it expects.
extension PeeringInstance {
    /// The acceptor's id in the hello of a call. No node has this id. It is needed because a caller
    /// does not know who listens at a seed's address.
    static var anyNode: NodeID { NodeID(0) }

    /// Begins a call, which ends with `.call(.ended)`. It returns only an id: the code that uses
    /// this instance must open the connection with that id.
    ///
    /// - Parameter addressee: the node that should answer, if that is known.
    /// - Precondition: no other call is running.
    public mutating func beginCall(
        to addressee: NodeID? = nil, asking question: Bytes, at now: Instant
    ) -> ConnectionID {
        invariant(call == nil, "a call is running")
        let connection = nextConnection()
        call = PeerCall(
            connection: connection, question: question, addressee: addressee,
            nonce: PeerNonce(high: random.next(), low: random.next()),
            deadline: callDeadline(at: now))
        return connection
    }

    private func callDeadline(at now: Instant) -> Instant { now + settings.greetingTimeout * 2 }

    /// Restarts the timeout, because each of a call's three round trips has its own: connecting,
    /// the hello with its challenge, and the question with its answer.
    mutating func extendCall(at now: Instant) {
        let deadline = callDeadline(at: now)
        call?.deadline = deadline
    }

    /// Replies to `.call(.asked)`.
    public func answer(
        _ connection: ConnectionID, with bytes: Bytes, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        directives.append(sending(.answer, bytes, over: connection, at: moment))
    }

    private func sending(
        _ kind: PeerFrame.Kind, _ payload: Bytes, over connection: ConnectionID, at moment: Moment
    ) -> PeeringDirective {
        let frame = PeerFrame(
            kind: kind, sender: identity.incarnation, receiver: Incarnation(0), wall: moment.wall,
            payload: payload)
        return .send(connection, frame.encoded())
    }

    // MARK: The caller

    func callConnected(_ call: PeerCall, at moment: Moment) -> PeeringDirective {
        let hello = PeerHello(
            cluster: identity.cluster, dialer: identity.node, acceptor: Self.anyNode,
            channel: .bulk, formats: identity.formats, nonce: call.nonce)
        return sending(.hello, hello.encoded(), over: call.connection, at: moment)
    }

    mutating func continueCall(
        _ bytes: Bytes, at moment: Moment, into directives: inout [PeeringDirective]
    ) throws(PeerFrameFailure) {
        call?.decoder.append(bytes)
        while let frame = try call?.decoder.next(), let call {
            var result: PeerCallResult?
            if frame.kind == .challenge, !call.isChallenged {
                result = try ask(after: frame, in: call, at: moment, into: &directives)
            } else if frame.kind == .otherCluster, !call.isChallenged {
                result = .otherCluster
            } else if frame.kind == .answer, let id = call.acceptorID {
                result = .answered(frame.payload, by: id)
            } else {
                dropped.count(.unexpected)
            }
            guard let result else { continue }
            directives.append(.close(call.connection))
            endCall(call.connection, result, into: &directives)
        }
    }

    /// Checks the acceptor's challenge, and sends the question. Returns a result only if the check
    /// fails, which ends the call.
    private mutating func ask(
        after challenge: PeerFrame, in call: PeerCall, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) throws(PeerFrameFailure) -> PeerCallResult? {
        let proof: PeerProof
        do throws(DecodeFailure) {
            proof = try PeerProof(decoding: challenge.payload)
        } catch {
            throw .undecodable(error)
        }
        let transcript = PeerAuthenticator.Transcript(
            dialer: identity.node, acceptor: Self.anyNode, channel: .bulk,
            dialerIncarnation: identity.incarnation, acceptorIncarnation: challenge.sender,
            dialerNonce: call.nonce, acceptorNonce: proof.nonce)
        guard isRight(proof, from: .acceptor, over: transcript) else { return .otherSecret }
        self.call?.acceptorID = proof.clusterID ?? .legacy
        extendCall(at: moment.monotonic)
        let own = self.proof(
            as: .dialer, of: proof.clusterID == nil ? nil : clusterID, over: transcript)
        var writer = ByteWriter(reserving: 64 + call.question.count)
        writer.writeCounted(own.code)
        writer.writeCounted(call.question)
        if let id = own.clusterID { writer.write(id, (call.addressee ?? Self.anyNode).rawValue) }
        directives.append(sending(.question, writer.take(), over: call.connection, at: moment))
        return nil
    }

    /// Ends the call if `connection` belongs to it. Returns whether it does.
    @discardableResult mutating func endCall(
        _ connection: ConnectionID, _ result: PeerCallResult,
        into directives: inout [PeeringDirective]
    ) -> Bool {
        guard call?.connection == connection else { return false }
        call = nil
        directives.append(.call(.ended(result)))
        return true
    }

    // MARK: The acceptor

    func isCall(_ hello: PeerHello, _ frame: PeerFrame) -> Bool {
        frame.kind == .hello && hello.acceptor == Self.anyNode && hello.dialer != Self.anyNode
    }

    mutating func challengeCaller(
        _ hello: PeerHello, _ process: Incarnation, _ connection: ConnectionID, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        // The hello has the nonce of this node's own call, so the node has called itself.
        if let call, call.nonce == hello.nonce {
            unauthenticated.removeValue(forKey: connection)
            directives += [.close(connection), .close(call.connection)]
            endCall(call.connection, .reachedItself, into: &directives)
            return
        }
        guard hello.cluster == identity.cluster else {
            directives.append(sending(.otherCluster, Bytes(), over: connection, at: moment))
            return reject(connection, .otherCluster(hello.cluster), at: moment, into: &directives)
        }
        // If the caller's release is too old to work with this one, log that. But go on with the
        // call, so that its answer can tell the caller the cluster's format.
        let misfit = PeerRejection.noCommonFormat(
            hello.dialer, hello.formats, own: identity.formats)
        if misfit.olderPeer != nil { directives.append(.observe(.rejected(connection, misfit))) }
        let transcript = PeerAuthenticator.Transcript(
            dialer: hello.dialer, acceptor: Self.anyNode, channel: .bulk,
            dialerIncarnation: process, acceptorIncarnation: identity.incarnation,
            dialerNonce: hello.nonce,
            acceptorNonce: PeerNonce(high: random.next(), low: random.next()))
        unauthenticated[connection] = UnauthenticatedConnection(
            deadline: callDeadline(at: moment.monotonic), caller: transcript)
        let format = min(hello.formats.upperBound, identity.formats.upperBound)
        let id: ClusterID? = format.has(.clusterID) ? clusterID : nil
        let proof = proof(as: .acceptor, of: id, over: transcript)
        directives.append(sending(.challenge, proof.encoded(), over: connection, at: moment))
    }

    mutating func takeQuestion(
        _ frame: PeerFrame, _ transcript: PeerAuthenticator.Transcript, _ connection: ConnectionID,
        at moment: Moment, into directives: inout [PeeringDirective]
    ) throws(PeerFrameFailure) {
        guard frame.kind == .question else { return dropped.count(.unexpected) }
        let code: Bytes
        let question: Bytes
        var id: ClusterID?
        var addressee = Self.anyNode
        do throws(DecodeFailure) {
            var reader = ByteReader(frame.payload)
            code = try reader.readCounted()
            question = try reader.readCounted()
            if reader.left > 0 {
                id = try reader.read(ClusterID.self)
                addressee = NodeID(try reader.read(UInt16.self))
            }
            try reader.expectEnd()
        } catch {
            throw .undecodable(error)
        }
        guard authenticator.isRight(code, from: .dialer, of: id, over: transcript) else {
            let reason = PeerRejection.unexpected("call without the cluster's secret")
            return reject(connection, reason, at: moment, into: &directives)
        }
        let caller = PeerCaller(
            transcript.dialer, of: id ?? .legacy,
            calling: addressee == Self.anyNode ? nil : addressee)
        directives.append(.call(.asked(connection, by: caller, question)))
    }
}
