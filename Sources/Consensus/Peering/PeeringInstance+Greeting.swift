import Base

/// The handshake (greeting) that opens a link, which is one of the two connections to a peer. Each
/// side sends a nonce, D or A, and proves by an HMAC over both that it knows the cluster's secret.
/// The diagram calls that a code.
///
///     dialer                                acceptor
///       ── hello: cluster, ids, formats, D ───▶   chooses the newest common format
///       ◀── challenge: nonce A, code(acceptor) ─
///       ── ping: 10 KiB ──────────────────────▶
///       ◀── pong: 10 KiB ───────────────────────
///       ── proof: code(dialer) ───────────────▶   open
///       ◀── welcome ────────────────────────────
///     open
///
/// The challenge and the proof have the sender's cluster id. A node that learns a missing part of
/// its own id after that sends the id again when the link opens (`tellID`).
///
/// The ping and the pong are large, so a link that loses large packets never opens. A node with a
/// wrong MTU therefore has no links, and stops serving like any node that is cut off. If only one
/// link has that fault, it is relayed through a third node.
///
/// The hello cannot have the cluster id, because nodes of the previous release refuse a longer
/// hello. A hello is always written in format 1, so that every program can read it.
extension PeeringInstance {
    /// The most bytes that an unauthenticated connection may send: far more than a hello and a
    /// proof take.
    private static let greetingBytesMaximum = 4 << 10
    /// After the challenge, a ping and a duplicate of it may come as well.
    private static let pingedBytesMaximum = greetingBytesMaximum + 2 * PeerPing.paddingBytes

    func hello(on link: PeerLink, _ nonce: PeerNonce) -> PeerHello {
        PeerHello(
            cluster: identity.cluster, dialer: identity.node, acceptor: link.peer,
            channel: link.channel, formats: identity.formats, nonce: nonce)
    }

    mutating func sendHello(
        _ index: Int, _ connection: ConnectionID, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        // A relaying node recognises the connection by the nonce that was announced to it.
        let nonce =
            links[index].detour?.nonce ?? PeerNonce(high: random.next(), low: random.next())
        links[index].decoder = PeerFrameDecoder(formats: identity.formats)
        // The peer's incarnation is 0 until its challenge has arrived.
        links[index].state = .greeting(
            connection,
            PeerLink.Greeting(
                deadline: moment.monotonic + greetingTimeout(of: index, at: moment.monotonic),
                ownNonce: nonce,
                peer: Incarnation(0)))
        var hello = hello(on: links[index], nonce)
        hello.formats = offeredFormats(on: links[index])
        links[index].format = PeerFrame.commonFormat
        send(.hello, hello.encoded(), to: Incarnation(0), onLink: index, moment, &directives)
    }

    /// Handles bytes on an accepted connection whose dialer is not authenticated yet.
    mutating func takeHandshake(
        _ connection: ConnectionID, _ bytes: Bytes, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) throws(PeerFrameFailure) {
        guard var newcomer = unauthenticated[connection] else { return }
        newcomer.decoder.append(bytes)
        newcomer.receivedBytes += bytes.count
        let next = try newcomer.decoder.next()
        unauthenticated[connection] = newcomer
        let limit = newcomer.challenge == nil ? Self.greetingBytesMaximum : Self.pingedBytesMaximum
        guard newcomer.receivedBytes <= limit else {
            let reason = PeerRejection.unexpected("number of bytes in the handshake")
            return reject(connection, reason, at: moment, into: &directives)
        }
        guard let frame = next else { return }
        // The connection is a call: one question and its answer, which opens no link.
        if let caller = newcomer.caller {
            return try takeQuestion(frame, caller, connection, at: moment, into: &directives)
        }
        if let challenge = newcomer.challenge {
            if frame.kind == .ping, challenge.ping == nil {
                return try answerPing(frame, challenge, connection, at: moment, into: &directives)
            }
            // Ignore a duplicate frame. If no proof follows, the deadline closes the connection.
            guard frame.kind == .proof else { return dropped.count(.unexpected) }
            return admit(frame, challenge, connection, at: moment, into: &directives)
        }
        let hello: PeerHello
        do throws(DecodeFailure) {
            hello = try PeerHello(decoding: frame.payload)
        } catch {
            throw .undecodable(error)
        }
        if isCall(hello, frame) {
            return challengeCaller(hello, frame.sender, connection, at: moment, into: &directives)
        }
        // The connection is meant for another node, and this node has been asked to relay it.
        if detours.takeRequest(for: hello, at: moment.monotonic) {
            return passOn(hello, frame, connection, into: &directives)
        }
        if let reason = rejection(of: hello, frame) {
            return reject(hello, connection, reason, at: moment, into: &directives)
        }
        // Refuse the dialer if a peer has reported that another process runs with its node id.
        if let running = reportedProcess(of: hello.dialer, at: moment.monotonic),
            running != frame.sender
        {
            return refuse(hello, connection, running: running, at: moment, into: &directives)
        }
        // Two processes may have the same node id. The new one waits until the connected one ends
        // or falls silent, and is refused if that one sends anything meanwhile.
        if hasOtherProcess(hello.dialer, than: frame.sender) {
            newcomer.waiting = (hello, frame.sender)
            newcomer.deadline = moment.monotonic + Self.silenceMaximum
            unauthenticated[connection] = newcomer
            return
        }
        challenge(hello, frame.sender, connection, at: moment, into: &directives)
    }

    private func rejection(of hello: PeerHello, _ frame: PeerFrame) -> PeerRejection? {
        guard frame.kind == .hello else { return .unexpected("\(frame.kind) before hello") }
        guard hello.cluster == identity.cluster else { return .otherCluster(hello.cluster) }
        guard hello.acceptor == identity.node else { return .wrongAddressee(hello.acceptor) }
        guard hello.formats.overlaps(identity.formats) else {
            return .noCommonFormat(hello.dialer, hello.formats, own: identity.formats)
        }
        guard !awaitsPeers else { return .unexpected("hello before this node has the roster") }
        // Of two nodes, the one with the smaller id dials.
        guard hello.dialer < identity.node, links.contains(where: { $0.peer == hello.dialer })
        else { return .unknownNode(hello.dialer) }
        return nil
    }

    /// Answers a hello with a challenge. Anybody can send a hello, so an open link to that node
    /// stays as it is.
    mutating func challenge(
        _ hello: PeerHello, _ incarnation: Incarnation, _ connection: ConnectionID,
        at moment: Moment, into directives: inout [PeeringDirective]
    ) {
        guard
            let index = links.firstIndex(where: {
                $0.peer == hello.dialer && $0.channel == hello.channel
            })
        else { return directives.append(.close(connection)) }
        let nonce = PeerNonce(high: random.next(), low: random.next())
        let challenge = Challenge(
            link: index, hello: hello, process: incarnation,
            transcript: transcript(
                index, dialerNonce: hello.nonce, acceptorNonce: nonce, peer: incarnation),
            format: min(hello.formats.upperBound, identity.formats.upperBound), ownID: clusterID,
            sentAt: moment.monotonic)
        unauthenticated[connection] = UnauthenticatedConnection(
            deadline: moment.monotonic + greetingTimeout(of: index, at: moment.monotonic),
            decoder: PeerFrameDecoder(formats: identity.formats), challenge: challenge)
        let proof = proof(as: .acceptor, of: clusterID, over: challenge.transcript)
        let frame = PeerFrame(
            format: challenge.format, kind: .challenge, sender: identity.incarnation,
            receiver: incarnation, wall: moment.wall, payload: proof.encoded())
        directives.append(.send(connection, frame.encoded()))
    }

    private mutating func answerPing(
        _ frame: PeerFrame, _ challenge: Challenge, _ connection: ConnectionID, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) throws(PeerFrameFailure) {
        do throws(DecodeFailure) {
            let ping = try PeerPing(decoding: frame.payload)
            unauthenticated[connection]?.challenge?.ping = ping
        } catch {
            throw .undecodable(error)
        }
        unauthenticated[connection]?.challenge?.sentAt = moment.monotonic
        let deadline = moment.monotonic + pingTimeout(of: challenge.link, at: moment.monotonic)
        unauthenticated[connection]?.deadline = deadline
        let pong = PeerFrame(
            format: challenge.format, kind: .pong, sender: identity.incarnation,
            receiver: challenge.process, wall: moment.wall, payload: PeerPing.padding)
        directives.append(.send(connection, pong.encoded()))
    }

    /// Handles a frame on the connection of a link.
    mutating func take(
        _ frame: PeerFrame, onLink index: Int, _ connection: ConnectionID, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        if frame.kind == .sections, let incarnation = links.process(on: index) {
            guard frame.sender == incarnation, frame.receiver == identity.incarnation else {
                dropped.count(.otherIncarnation)
                return
            }
            return deliver(frame, index, connection, at: moment, into: &directives)
        }
        switch (links[index].state, frame.kind) {
        case (.open(_, let incarnation), .detour):
            guard frame.sender == incarnation, frame.receiver == identity.incarnation else {
                dropped.count(.otherIncarnation)
                return
            }
            do throws(DecodeFailure) {
                try expectDetour(frame, from: links[index].peer, at: moment.monotonic)
            } catch {
                reject(connection, .frame(.undecodable(error)), at: moment, into: &directives)
            }
        case (.open(_, let incarnation), .ping):
            send(.pong, PeerPing.padding, to: incarnation, onLink: index, moment, &directives)
        case (.open, .pong):
            takePong(frame, onLink: index, connection, at: moment, into: &directives)
        case (.open(_, frame.sender), .clusterID):
            takeID(in: frame, onLink: index, connection, at: moment, into: &directives)
        case (.greeting(_, let greeting), .challenge) where greeting.peer == Incarnation(0):
            answer(frame, greeting, index, connection, at: moment, into: &directives)
        case (.greeting(_, let greeting), .pong):
            prove(greeting, index, connection, at: moment, into: &directives)
        case (.greeting(_, let greeting), .welcome):
            guard frame.sender == greeting.peer, greeting.peer != Incarnation(0) else {
                dropped.count(.otherIncarnation)
                return
            }
            guard
                takeID(greeting.ids.peer, onLink: index, connection, at: moment, into: &directives)
            else { return }
            open(index, connection, greeting.peer, at: moment.monotonic, into: &directives)
            beginMeasuring(
                index, greetedAt: greeting.provedAt ?? moment.monotonic, now: moment.monotonic)
            if greeting.ids.own != clusterID {
                tellID(onLink: index, at: moment, into: &directives)
            }
        case (.greeting, .alreadyRunning):
            refused(by: links[index].peer, frame, connection, at: moment, into: &directives)
        case (_, .hello), (_, .challenge), (_, .proof), (_, .welcome), (_, .sections),
            (_, .alreadyRunning), (_, .detour), (_, .ping), (_, .pong), (_, .question),
            (_, .answer), (_, .otherCluster), (_, .clusterID):
            // Ignore a duplicate or reordered frame. If the handshake stalls, its deadline closes
            // the connection.
            dropped.count(.unexpected)
        }
    }

    /// Passes the messages (sections) in a frame on to the node.
    private mutating func deliver(
        _ frame: PeerFrame, _ index: Int, _ connection: ConnectionID, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        do throws(DecodeFailure) {
            let sections = try PeerSection.decode(frame.payload)
            guard !sections.isEmpty else { return }
            directives.append(
                .received(links[index].peer, links[index].channel, sections, frame.progress))
        } catch {
            reject(connection, .frame(.undecodable(error)), at: moment, into: &directives)
        }
    }

    /// The dialer checks the acceptor's challenge, prepares its own proof, and sends the ping.
    private mutating func answer(
        _ frame: PeerFrame, _ greeting: PeerLink.Greeting, _ index: Int,
        _ connection: ConnectionID, at moment: Moment, into directives: inout [PeeringDirective]
    ) {
        guard identity.formats.contains(frame.format) else {
            let reason = PeerRejection.noCommonFormat(
                links[index].peer, frame.format...frame.format, own: identity.formats)
            return reject(connection, reason, at: moment, into: &directives)
        }
        guard let (proof, peerID) = proof(in: frame, connection, moment, &directives) else {
            return
        }
        let transcript = transcript(
            index, dialerNonce: greeting.ownNonce, acceptorNonce: proof.nonce, peer: frame.sender)
        guard isRight(proof, from: .acceptor, over: transcript) else {
            let reason = PeerRejection.wrongSecret(links[index].peer)
            return reject(connection, reason, at: moment, into: &directives)
        }
        var greeting = greeting
        greeting.peer = frame.sender
        greeting.proof = self.proof(as: .dialer, of: clusterID, over: transcript)
        greeting.ids = (peerID, clusterID)
        links[index].format = frame.format
        guard greeting.ids.peer.fits(clusterID) else {
            // Send the proof anyway, so that the other side can report the different cluster ids
            // too.
            prove(greeting, index, connection, at: moment, into: &directives)
            return turnAway(greeting.ids.peer, onLink: index, connection, moment, &directives)
        }
        greeting.deadline = moment.monotonic + pingTimeout(of: index, at: moment.monotonic)
        links[index].state = .greeting(connection, greeting)
        let ping = PeerPing(helper: links[index].detour?.helper)
        send(.ping, ping.encoded(), to: frame.sender, onLink: index, moment, &directives)
    }

    /// The dialer sends the proof that it has prepared.
    private mutating func prove(
        _ greeting: PeerLink.Greeting, _ index: Int, _ connection: ConnectionID, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        guard let proof = greeting.proof else { return dropped.count(.unexpected) }
        var greeting = greeting
        (greeting.proof, greeting.provedAt) = (nil, moment.monotonic)
        greeting.deadline = moment.monotonic + greetingTimeout(of: index, at: moment.monotonic)
        links[index].state = .greeting(connection, greeting)
        send(.proof, proof.encoded(), to: greeting.peer, onLink: index, moment, &directives)
    }

    /// Checks the dialer's proof, and opens the link. The new connection replaces an old one,
    /// because a peer dials again only when it has lost the old connection.
    private mutating func admit(
        _ frame: PeerFrame, _ challenge: Challenge, _ connection: ConnectionID, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        let (index, hello) = (challenge.link, challenge.hello)
        guard let (proof, peerID) = proof(in: frame, connection, moment, &directives) else {
            return
        }
        guard frame.sender == challenge.process else {
            return reject(connection, .staleIncarnation, at: moment, into: &directives)
        }
        guard isRight(proof, from: .dialer, over: challenge.transcript) else {
            let reason = PeerRejection.wrongSecret(hello.dialer)
            return reject(hello, connection, reason, at: moment, into: &directives)
        }
        // Check again, because since the hello a peer may have reported another process of that
        // node.
        if let running = reportedProcess(of: hello.dialer, at: moment.monotonic),
            running != frame.sender
        {
            return refuse(hello, connection, running: running, at: moment, into: &directives)
        }
        guard takeID(peerID, onLink: index, connection, at: moment, into: &directives) else {
            return
        }
        if let old = links[index].connection {
            directives += [
                .close(old), .lost(hello.dialer, hello.channel),
                .observe(.lost(hello.dialer, hello.channel)),
            ]
        }
        unauthenticated.removeValue(forKey: connection)
        links[index].decoder = PeerFrameDecoder(formats: identity.formats)
        links[index].format = challenge.format
        links[index].detour = challenge.ping?.helper.map {
            PeerLink.Detour(helper: $0, nonce: hello.nonce)
        }
        links[index].heardAt = moment.monotonic
        links[index].state = .open(connection, peer: frame.sender)
        send(.welcome, Bytes(), to: frame.sender, onLink: index, moment, &directives)
        open(index, connection, frame.sender, at: moment.monotonic, into: &directives)
        beginMeasuring(index, greetedAt: challenge.sentAt, now: moment.monotonic)
        if challenge.ownID != clusterID { tellID(onLink: index, at: moment, into: &directives) }
    }

    private mutating func open(
        _ index: Int, _ connection: ConnectionID, _ peer: Incarnation, at now: Instant,
        into directives: inout [PeeringDirective]
    ) {
        links[index].state = .open(connection, peer: peer)
        links[index].failures = 0
        links[index].isFoundGone = false
        links[index].probeAt = nil
        // A peer that restarts at once may never refuse a connection, so report its new process.
        // Only the link for Raft's messages (`consensus`) does that, so that it is reported once.
        if let last = links[index].lastPeer, last != peer, links[index].channel == .consensus {
            directives.append(.replaced(links[index].peer))
        }
        links[index].lastPeer = peer
        links[index].backlogBytes = 0
        links[index].isConfirmed = false
        links[index].watch = PeerLink.Watch(checkAt: Self.nextCheck(after: now))
        // `condition` describes the direct path, so it is not `works` while the link is relayed.
        if links[index].detour == nil {
            links[index].record(.works, at: now)
        } else if links[index].condition == .works {
            links[index].record(.down, at: now)
        }
        directives.append(.opened(links[index].peer, links[index].channel))
        directives.append(.observe(.opened(links[index].peer, links[index].channel)))
        detourOpened(index, at: now, into: &directives)
    }

    private mutating func proof(
        in frame: PeerFrame, _ connection: ConnectionID, _ moment: Moment,
        _ directives: inout [PeeringDirective]
    ) -> (PeerProof, ClusterID)? {
        do throws(DecodeFailure) {
            let proof: PeerProof = try PeerProof(decoding: frame.payload)
            guard let id = proof.clusterID else {
                throw .invalid(what: "a proof without a cluster id", offset: frame.payload.count)
            }
            return (proof, id)
        } catch {
            reject(connection, .frame(.undecodable(error)), at: moment, into: &directives)
            return nil
        }
    }

    private func transcript(
        _ index: Int, dialerNonce: PeerNonce, acceptorNonce: PeerNonce, peer: Incarnation
    ) -> PeerAuthenticator.Transcript {
        let link = links[index]
        return PeerAuthenticator.Transcript(
            dialer: link.dials ? identity.node : link.peer,
            acceptor: link.dials ? link.peer : identity.node, channel: link.channel,
            dialerIncarnation: link.dials ? identity.incarnation : peer,
            acceptorIncarnation: link.dials ? peer : identity.incarnation,
            dialerNonce: dialerNonce, acceptorNonce: acceptorNonce)
    }

    func send(
        _ kind: PeerFrame.Kind, _ payload: Bytes, to receiver: Incarnation,
        onLink index: Int, _ moment: Moment, _ directives: inout [PeeringDirective]
    ) {
        guard let connection = links[index].connection else { return }
        let frame = PeerFrame(
            format: links[index].format, kind: kind, sender: identity.incarnation,
            receiver: receiver, wall: moment.wall, payload: payload)
        directives.append(.send(connection, frame.encoded()))
    }
}
