public import Base
import Settings

/// Admits only one process for each node id. By mistake, two machines may use the same id, or
/// copies of one data directory. The first process stays connected as long as it lives, and the
/// second is refused.
///
/// That protection begins once the node knows that the first process takes part in replica groups
/// (`confirm`).
extension PeeringInstance {
    /// A process that takes part in groups sends something every second. If it is silent for this
    /// long, another process may replace it.
    static var silenceMaximum: Duration { .milliseconds(1_500) }

    /// Records that the process at the other end of the consensus channel takes part in replica
    /// groups. That channel is the connection for Raft's messages. If another process of that node
    /// has meanwhile opened the other connection, the bulk channel, that connection is closed.
    public mutating func confirm(
        _ node: NodeID, at moment: Moment, into directives: inout [PeeringDirective]
    ) {
        guard let present = process(of: node) else { return }
        for index in links.range(of: node) {
            guard case .open(let connection, let process) = links[index].state else { continue }
            if process == present {
                links[index].isConfirmed = true
            } else {
                reject(
                    connection, .secondProcess(node, running: present), at: moment,
                    into: &directives)
            }
        }
    }

    /// The process of `node` that is connected over the consensus channel.
    public func process(of node: NodeID) -> Incarnation? {
        guard let index = consensusLink(to: node), case .open(_, let process) = links[index].state
        else { return nil }
        return process
    }

    /// The processes of other nodes that live, as far as this node knows.
    public func runningProcesses(at now: Instant) -> SortedMap<NodeID, Incarnation> {
        var running: SortedMap<NodeID, Incarnation> = SortedMap()
        for link in links {
            guard let incarnation = link.confirmedProcess, let heardAt = link.heardAt,
                heardAt + Self.silenceMaximum >= now
            else { continue }
            running[link.peer] = incarnation
        }
        return running
    }

    /// Takes a peer's word on which process of each node is running, because a node that has just
    /// started cannot know which of two processes was first. Other processes of those nodes are
    /// refused.
    public mutating func trust(
        _ running: SortedMap<NodeID, Incarnation>, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        for (node, incarnation) in running {
            reportedProcesses[node] = (incarnation, moment.monotonic + Self.silenceMaximum)
            for index in links.range(of: node) {
                guard case .open(let connection, let other) = links[index].state,
                    other != incarnation, !links[index].isConfirmed
                else { continue }
                reject(
                    connection, .secondProcess(node, running: incarnation), at: moment,
                    into: &directives)
            }
        }
    }

    /// The process of `node` that a peer has recently reported to `trust`.
    func reportedProcess(of node: NodeID, at now: Instant) -> Incarnation? {
        guard let reported = reportedProcesses[node], reported.until > now else { return nil }
        return reported.incarnation
    }

    /// Whether another process of `node` is connected and confirmed.
    func hasOtherProcess(_ node: NodeID, than incarnation: Incarnation) -> Bool {
        if isPlanted(.secondProcessAdmitted) { return false }
        return links.contains { link in
            link.peer == node && link.confirmedProcess.map { $0 != incarnation } == true
        }
    }

    /// Bytes have arrived on the link at `index`, so its process lives. Refuses the other processes
    /// of that node, whose handshakes are paused to see whether it has ended.
    mutating func refuseOthers(
        than index: Int, at moment: Moment, into directives: inout [PeeringDirective]
    ) {
        guard !unauthenticated.isEmpty, let living = links[index].confirmedProcess else { return }
        for (connection, newcomer) in unauthenticated {
            guard let waiting = newcomer.waiting, waiting.hello.dialer == links[index].peer,
                waiting.incarnation != living
            else { continue }
            refuse(waiting.hello, connection, running: living, at: moment, into: &directives)
        }
    }

    /// The process of `node` has gone. Ends the wait of other processes with its id, so that the
    /// next call of `timeDidAdvance` lets one in.
    mutating func admitNext(of node: NodeID, at now: Instant) {
        for (connection, newcomer) in unauthenticated where newcomer.waiting?.hello.dialer == node {
            unauthenticated[connection]?.deadline = now
        }
    }

    /// Turns a second process away and tells it why.
    mutating func refuse(
        _ hello: PeerHello, _ connection: ConnectionID, running: Incarnation, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        let format = min(hello.formats.upperBound, identity.formats.upperBound)
        var writer = ByteWriter(reserving: 8)
        writer.write(running.rawValue)
        let frame = PeerFrame(
            format: format, kind: .alreadyRunning, sender: identity.incarnation,
            receiver: Incarnation(0), wall: moment.wall, payload: writer.take())
        directives.append(.send(connection, frame.encoded()))
        let reason = PeerRejection.secondProcess(hello.dialer, running: running)
        reject(hello, connection, reason, at: moment, into: &directives)
    }

    /// The peer turned this process away.
    mutating func refused(
        by peer: NodeID, _ frame: PeerFrame, _ connection: ConnectionID, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        do throws(DecodeFailure) {
            var reader = ByteReader(frame.payload)
            let running = Incarnation(try reader.read())
            try reader.expectEnd()
            let reason = PeerRejection.alreadyRunning(by: peer, running: running)
            reject(connection, reason, at: moment, into: &directives)
        } catch {
            reject(connection, .frame(.undecodable(error)), at: moment, into: &directives)
        }
    }
}

extension PeerLink {
    /// The process at the other end, if it is known to take part in replica groups.
    fileprivate var confirmedProcess: Incarnation? {
        guard isConfirmed, case .open(_, let incarnation) = state else { return nil }
        return incarnation
    }
}
