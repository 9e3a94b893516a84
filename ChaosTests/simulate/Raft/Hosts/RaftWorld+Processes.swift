import FaultTesting
import Raft
import Base

/// How a process ends.
enum RaftProcessEnd: Sendable {
    /// Written data remains in the kernel's memory and reaches the disk.
    case kill
    /// Data that was not synced may be lost, and the host refuses no connections.
    case powerLoss
}

/// Processes: start, stop, suspend and resume.
extension RaftWorld {
    /// Schedules the first start of all hosts.
    mutating func begin() {
        for host in hosts.indices { scheduleStart(host, after: 1 + Int64(host)) }
    }

    mutating func start(_ host: Int) {
        guard hosts[host].status == .down else { return }
        hosts[host].incarnation += 1
        hosts[host].status = .running
        hosts[host].forgetProcess()
        let moment = hosts[host].clock.monotonic(at: now)
        hosts[host].raft = newInstance(
            host, hosts[host].replica, hosts[host].disk.recovery, moment)
        hosts[host].machine =
            hosts[host].disk.durableState.snapshot?.machine
            ?? RegisterMachine(clients: layout.clients)
        invariants.recordStart(of: host, hosts[host].disk.durableState, into: &violations)
        transcript.record(now, "n\(host + 1) starts, incarnation \(hosts[host].incarnation)")
        transcript.mix(UInt64(bitPattern: now.nanoseconds), 0x57A7 << 32 | UInt64(host))
        endTransfersToPreviousProcess(of: host)
        finishStep(host)
    }

    /// Ends the snapshot transfers to the host's previous process. A power cut tells their senders
    /// nothing, so they notice only when the new process rejects their next message.
    private mutating func endTransfersToPreviousProcess(of host: Int) {
        for sender in hosts.indices where hosts[sender].outgoingSnapshots[host] != nil {
            let time = now.advanced(by: 2 * Nanoseconds.second)
            events.schedule(.connectionLost(host: sender, peer: host, refused: false), at: time)
        }
    }

    mutating func end(_ host: Int, by end: RaftProcessEnd) {
        guard hosts[host].isUp else { return }
        transcript.record(now, "n\(host + 1) ends by \(end)")
        transcript.mix(UInt64(bitPattern: now.nanoseconds), 0xE4D << 32 | UInt64(host))
        hosts[host].status = .down
        hosts[host].forgetProcess()
        switch end {
        case .kill: hosts[host].disk.stop(keepsInFlight: true)
        case .powerLoss: hosts[host].disk.stop(keepsInFlight: diskRandom.chance(0.5))
        }
        for observer in hosts.indices where observer != host {
            noticeEnd(of: host, observer, isRefused: end == .kill)
        }
        let scale = processRandom.chance(0.6) ? 1 : 30 as Int64
        scheduleStart(
            host,
            after: scale * Nanoseconds.millisecond
                * processRandom.within(1...100 as ClosedRange<Int64>))
    }

    /// If `isRefused`, the observer loses its connection to `host`, dials again and is refused.
    mutating func noticeEnd(of host: Int, _ observer: Int, isRefused: Bool) {
        guard isRefused, !links[host, observer].isBlocked, !links[observer, host].isBlocked else {
            return
        }
        let time = now.advanced(
            by: LinkTable.delayMinimum + networkRandom.delay(around: layout.delayMean * 2))
        events.schedule(.connectionLost(host: observer, peer: host, refused: false), at: time)
        let later = time.advanced(
            by: LinkTable.delayMinimum + networkRandom.delay(around: layout.delayMean * 4))
        events.schedule(.connectionLost(host: observer, peer: host, refused: true), at: later)
    }

    /// Wipes the host's disk. The next replica on it gets another id.
    mutating func replaceReplica(_ host: Int) {
        end(host, by: .kill)
        lostDisks[hosts[host].replica] = hosts[host].disk.durableState
        hosts[host].disk = ReplicaDisk(
            syncMean: hosts[host].disk.syncMean, initialConfiguration: .empty)
        hosts[host].replica = newReplica()
        invariants.forget(host)
        transcript.record(now, "n\(host + 1) has the new, empty replica \(hosts[host].replica)")
    }

    mutating func pause(_ host: Int) {
        guard hosts[host].status == .running else { return }
        transcript.record(now, "n\(host + 1) is suspended")
        hosts[host].status = .paused
        hosts[host].wakeAt = nil
    }

    /// Resumes a process: all waiting events arrive at once, together with expired deadlines.
    mutating func resume(_ host: Int) {
        guard hosts[host].status == .paused else { return }
        transcript.record(now, "n\(host + 1) resumes")
        hosts[host].status = .running
        let waiting = hosts[host].backlog
        hosts[host].backlog = []
        // In a real process, too, either the clock or the messages may come first.
        if processRandom.chance(0.5) { catchUpWithTime(host) }
        for event in waiting { handle(event) }
        if hosts[host].status == .running { finishStep(host) }
    }

    private mutating func catchUpWithTime(_ host: Int) {
        let moment = hosts[host].clock.monotonic(at: now)
        guard let deadline = hosts[host].raft.nextDeadline, deadline <= moment else { return }
        hosts[host].raft.timeDidAdvance(to: moment, into: &directives)
        finishStep(host)
    }

    mutating func scheduleStart(_ host: Int, after nanoseconds: Int64) {
        events.schedule(.start(host: host), at: now.advanced(by: nanoseconds))
    }

    // MARK: Queries

    var leader: Int? {
        var found: Int?
        var term = Term.zero
        for host in hosts.indices where hosts[host].isUp {
            guard hosts[host].raft.role == .leader, hosts[host].raft.term > term else { continue }
            found = host
            term = hosts[host].raft.term
        }
        return found
    }

    /// All processes run, one of them leads, and all have applied the same entries.
    var hasConverged: Bool {
        guard let leader else { return false }
        let applied = hosts[leader].machine.applied
        let term = hosts[leader].raft.term
        let configuration = hosts[leader].raft.configuration
        guard hosts[leader].raft.lastIndex == applied, !configuration.isJoint else { return false }
        for member in configuration.members {
            let host = Int(member.node.rawValue) - 1
            guard hosts[host].member == member, hosts[host].status == .running,
                hosts[host].machine.applied == applied, hosts[host].raft.term == term,
                host == leader || hosts[host].raft.role != .leader
            else { return false }
        }
        // Removed replicas know of their removal if the leader is among the voters that they would
        // ask.
        return hosts.allSatisfy {
            configuration.contains($0.member)
                || !$0.raft.configuration.isVoter(hosts[leader].member)
        }
    }

    /// The state of all hosts in one line, for violations.
    var stateDescription: String {
        hosts.map { host in
            "\(host.member) \(host.status) \(host.raft.role)@\(host.raft.term)"
                + " {\(host.raft.configuration)}"
                + " \(host.machine.applied)/\(host.raft.commitIndex)/\(host.raft.lastIndex)"
                + host.raft.followers.map { " \($0.node) \($0.mode) \($0.match)" }.joined()
        }.joined(separator: "; ")
    }
}
