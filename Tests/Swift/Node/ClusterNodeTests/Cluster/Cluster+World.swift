import ClusterNode
import HistoryStorage
import LogStorage
import Peering
import Replication
import Base
import Settings

/// Carries out the directives of nodes at once.
extension Cluster {
    mutating func perform(_ directives: [NodeDirective], of node: Int) {
        for directive in directives { perform(directive, of: node) }
    }

    private mutating func perform(_ directive: NodeDirective, of node: Int) {
        switch directive {
        case .sendToClient(let connection, let bytes):
            counts.clientWrites += 1
            sent[connection] = Bytes((sent[connection] ?? Bytes()).array + bytes.array)
        case .closeClient(let connection): closed.insert(connection)
        case .pauseClient, .resumeClient, .locatePeers, .tryNextAddress: break
        case .dialSeed(let connection, let address, _):
            guard let seed = nodes.flatMap(\.plan.nodes).first(where: { $0.peerAddress == address })
            else { return tell(node, .peerDialFailed(connection, wasRefused: true)) }
            dial(connection, seed.id, from: node)
        case .refuse(let refusal): nodes[node].halt = "\(refusal)"
        case .dial(let connection, let peer, .bulk)
        where nodes[node].lacksBulkLinks || lacksBulkLinks(peer):
            tell(node, .peerDialFailed(connection, wasRefused: false))
        case .dial(let connection, let peer, _): dial(connection, peer, from: node)
        case .sendToPeer(let connection, let frame):
            counts.peerWrites += 1
            carry(frame, from: End(node: node, connection: connection))
        case .closePeer(let connection):
            close(End(node: node, connection: connection), tellsBoth: false)
        case .storage(.bulk, let steps) where refuses(steps, on: node): break
        case .work(let work, .history(let step)):
            let result = WorkResult.history(nodes[node].perform(step))
            finish(DiskWork(step.urgency), with: .workCompleted(work, result), on: node)
        case .storage(let lane, let steps) where nodes[node].queuedStorage != nil:
            nodes[node].queuedStorage? += steps.map { (lane: lane, step: $0) }
        case .storage(_, let storage): for step in storage { perform(step, of: node) }
        case .work(let work, .post(let post)) where hook.held != nil:
            guard let answer = hook.receive(post) else { return }
            hook.held?.append(.workCompleted(work, .posted(answer)))
        case .work(let work, let request):
            if let result = result(request, on: node) { tell(node, .workCompleted(work, result)) }
        case .observe(let observation): nodes[node].observations.append(observation)
        case .halt(let reason): nodes[node].halt = reason
        case .restart: nodes[node].wantsRestart = true
        case .finished: nodes[node].isFinished = true
        }
    }

    private mutating func result(_ request: WorkRequest, on node: Int) -> WorkResult? {
        switch request {
        case .hash(let password): .hashed(password)
        case .verify(let password, let hash): .verified(password == hash)
        case .encode(let snapshot): .encoded(snapshot.encode())
        case .restore(let restoration), .makeSuccessor(let restoration), .diagnose(let restoration):
            .restored(restoration.restore())
        case .release: .released
        case .history(let work): .history(nodes[node].perform(work))
        case .post(let post): hook.receive(post).map { .posted($0) }
        case .push(let notice): hook.receive(notice).map { .pushed($0) }
        case .mail: .mailed(nil)
        case .check, .checkMessage: .failed
        case .bucket(let request): .bucket(bucket.answer(request, of: node))
        }
    }

    // MARK: Connections between nodes

    /// Connections of this side have odd numbers, those that nodes dial even ones.
    mutating func nextConnection() -> ConnectionID {
        lastConnection += 2
        return ConnectionID(lastConnection)
    }

    private func lacksBulkLinks(_ peer: NodeID) -> Bool {
        nodes.contains { $0.lacksBulkLinks && $0.plan.node == peer }
    }

    private mutating func dial(_ connection: ConnectionID, _ peer: NodeID, from node: Int) {
        let other = Int(peer.rawValue) - 1
        // The node list may keep an id for a node that has no machine yet.
        if other >= nodes.count || nodes[node].isCutOff || nodes[other].isCutOff {
            return tell(node, .peerDialFailed(connection, wasRefused: false))
        }
        guard nodes[other].instance != nil, !nodes[other].isFinished else {
            return tell(node, .peerDialFailed(connection, wasRefused: true))
        }
        let here = End(node: node, connection: connection)
        let there = End(node: other, connection: nextConnection())
        peers[here] = there
        peers[there] = here
        tell(other, .peerAccepted(there.connection))
        tell(node, .peerDialled(connection))
    }

    mutating func close(_ end: End, tellsBoth: Bool) {
        guard let other = peers.removeValue(forKey: end) else { return }
        peers.removeValue(forKey: other)
        if !stuckEnds.contains(end) { tell(other.node, .peerClosed(other.connection)) }
        if tellsBoth { tell(end.node, .peerClosed(end.connection)) }
    }

    /// Delivers a frame without the sections that a test holds back.
    private mutating func carry(_ bytes: Bytes, from end: End) {
        guard let other = peers[end] else { return }
        if bytes.count > 1_400, narrowLinks.contains([end.node, other.node]) {
            stuckEnds.insert(end)
        }
        guard !stuckEnds.contains(end) else { return }
        // Tests run newer programs, too.
        var decoder = PeerFrameDecoder(formats: .first...ClusterFormat(9))
        decoder.append(bytes)
        do {
            guard var frame = try decoder.next() else { return }
            guard frame.kind == .sections else {
                return tell(other.node, .peerReceived(other.connection, bytes))
            }
            let sections = try PeerSection.decode(frame.payload)
            seen += sections.filter { watched.contains($0.kind) }
            let kept = sections.filter {
                if droppedKinds.contains($0.kind) { return false }
                if $0.kind == .delivery { return !nodesWithoutStreams.contains(other.node) }
                return $0.kind != .consensus
                    || !heldGroups.contains($0.group) && withheldGroups[other.node] != $0.group
            }
            frame.payload = PeerSection.encode(try kept.map(withForeignAnswer))
            tell(other.node, .peerReceived(other.connection, frame.encoded()))
        } catch {
            nodes[end.node].halt = "sent a frame that does not decode: \(error)"
        }
    }

    private func withForeignAnswer(_ section: PeerSection) throws -> PeerSection {
        guard let foreignAnswer, section.kind == .reply,
            case (let request, .done) = try RequestResult.decode(section.body)
        else { return section }
        let body = RequestResult.done(foreignAnswer).encoded(for: request)
        return PeerSection(kind: .reply, group: section.group, body: body)
    }

    /// Forges a section from one node to another, as a node of another version might send it.
    mutating func forge(_ section: PeerSection, from node: Int, to other: Int) {
        guard
            let there = peers.first(where: {
                $0.key.node == node && $0.value.node == other
            })?.value, let sender = incarnation(node), let receiver = incarnation(other)
        else { return }
        let frame = PeerFrame(
            format: .newest, kind: .sections, sender: sender, receiver: receiver,
            durableFrame: nodes[node].instance?.durableFrame ?? 0,
            wall: moment(node).wall, payload: PeerSection.encode([section]))
        tell(there.node, .peerReceived(there.connection, frame.encoded()))
    }

    /// Reports a backlog on the sockets from one node to another.
    mutating func reportBacklog(_ bytes: Int, from node: Int, to other: Int) {
        for (here, there) in peers where here.node == node && there.node == other {
            tell(node, .peerBacklog(here.connection, bytes: bytes))
        }
    }

    private func incarnation(_ node: Int) -> Incarnation? {
        for case .started(_, let incarnation, _) in nodes[node].observations.reversed() {
            return incarnation
        }
        return nil
    }

    // MARK: Disks

    private mutating func perform(_ step: StorageDirective, of node: Int) {
        switch step {
        case .create(let name, let count):
            nodes[node].files[name] = Bytes([UInt8](repeating: 0, count: count))
        case .write(let name, let offset, let bytes):
            guard var array = nodes[node].files[name]?.array else {
                nodes[node].halt = "wrote to \(name), which is not there"
                return
            }
            let end = offset + bytes.count
            if array.count < end { array += [UInt8](repeating: 0, count: end - array.count) }
            array.replaceSubrange(offset..<end, with: bytes.array)
            nodes[node].files[name] = Bytes(array)
        case .rename(let name, let other):
            nodes[node].files[other] = nodes[node].files.removeValue(forKey: name)
        case .remove(let name): nodes[node].files.removeValue(forKey: name)
        case .synchronize, .synchronizeDirectory: counts.syncs += 1
        case .complete(let token):
            if nodes[node].unfinished == nil {
                let kind: DiskWork = token.purpose == .log ? .log : .writing
                finish(kind, with: .storageCompleted(token), on: node)
            } else {
                nodes[node].unfinished?.append(token)
            }
        }
    }
}

extension Cluster.Node: RunFiles {
    func read(_ file: FileName, _ range: Range<Int>) throws(UnreadableFile) -> Bytes {
        guard let bytes = files[file] else { throw UnreadableFile("no such file") }
        return bytes.slice(range.clamped(to: 0..<bytes.count))
    }

    fileprivate func perform(_ work: HistoryWork) -> HistoryResult {
        var worker = HistoryWorker(settings: plan.settings.history)
        return worker.run(work, on: self)
    }
}
