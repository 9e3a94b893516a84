import Base
import Controller
import Gateway
import Peering
import Placement

/// What the `RosterKeeper` learns from the rest of the node, and what it wants from it.
extension NodeInstance {
    /// Whether the tables are those of the cluster now.
    private var isCurrent: Bool { isReady && !isFenced && tables.areComplete }

    mutating func readRoster() {
        if tables.format >= .third { roster.learn(tables.roster, isCurrent: isCurrent) }
    }

    mutating func callIfNeeded(at now: Instant) {
        guard roster.isDue(at: now), stopping == nil else { return }
        roster.callIfNeeded(peers.isAlone ? .alone : isFenced ? .fenced : .registered, at: now)
    }

    mutating func carryOutRoster(at moment: Moment, into directives: inout [NodeDirective]) {
        for directive in roster.takeDirectives() {
            switch directive {
            case .call(let target):
                let question = roster.registration.encoded()
                directives.append(peers.call(target, asking: question, at: moment.monotonic))
            case .follow:
                directives.append(.locatePeers(roster.peerAddresses))
                peers.setNodes(roster.nodes, at: moment.monotonic)
                rollback.follow(
                    Admission.encode(roster.known), peers: roster.peers, at: moment.monotonic)
                gateway.call { [urls = roster.clientURLs] gateway, _ in gateway.urls = urls }
            case .refuse(let refusal): directives.append(.refuse(refusal))
            case .observe(let observation): observations.append(.roster(observation))
            }
        }
    }

    mutating func handle(_ event: PeerCallEvent, at moment: Moment) {
        switch event {
        case .ended(let result): roster.callEnded(result, at: moment.monotonic)
        case .asked(let connection, let node, let question):
            do throws(DecodeFailure) {
                let answer = admit(try NodeRegistration(decoding: question), of: node, at: moment)
                peers.answer(connection, with: answer.encoded(), at: moment)
            } catch {
                observations.append(.roster(.undecodable(error)))
            }
        }
    }

    /// The caller asks again until the tree has its record, so nobody waits for the write.
    private mutating func admit(
        _ caller: NodeRegistration, of node: NodeID, at moment: Moment
    ) -> Admission {
        var facts = AdmissionFacts(known: roster.known, format: format, files: FileHashes(of: plan))
        facts.current = isCurrent ? tables.roster : nil
        facts.running = peers.runningProcesses(at: moment)[node]
        facts.registered = replicas.registration(of: node)?.incarnation
        let (answer, record) = roster.decide(on: caller, of: node, facts)
        if let record {
            let write = tables.writing(record.encoded(), to: RookeryPaths.record(of: node))
            writeTables([write], for: .record, at: moment)
        }
        return answer
    }
}
