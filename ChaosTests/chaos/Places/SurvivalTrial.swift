import AdminWire
import Base
import ChatWire
import ClientCore
import FaultTesting
import HTTPWire
import SystemIO

/// At the end of a run, kills the largest node, host or zone that `clusterctl status` has just left
/// out of `must_not_fail`, and records for `GreenSurvives` whether every chat is served.
///
/// The workload's checkers assume that no fault follows the healing. So the trial makes calls of
/// its own.
final class SurvivalTrial: RunPart {
    private unowned let run: PlanRun

    init(_ run: PlanRun) { self.run = run }

    func finish() throws(ChaosFailure) {
        // With a broken link the status is never 0.
        guard !run.plan.hasBrokenLink, run.log.healing?.complaints.isEmpty == true else { return }
        let (probes, address) = (run.part(Probes.self), run.files[run.members[0]].clients)
        let token = try run.turns.ask(
            [NodeRequest(probes.logIn, to: address)], "log the probes in", as: SessionAnswer.self)[
                0
            ].token
        let ownChats = try probes.createChats(at: address, token).values
        let reads = try readsOfAllChats(at: address)
        guard let domain = try dispensableDomain() else { return }

        let victims = run.nodes(in: domain)
        let left = run.machines.filter { $0.isWanted && !victims.contains($0.id) }.map(
            \.files.clients)
        let writes = left.flatMap { address in
            ([probes.logIn] + ownChats.map { probes.post(to: $0, token) }).map {
                NodeRequest($0, to: address)
            }
        }
        let requests =
            writes + reads.enumerated().map { NodeRequest($1, to: left[$0 % left.count]) }
        let call = run.history.begin(
            GreenSurvives.call(domain, chatsCount: ownChats.count + reads.count, at: run.now))
        // The faults are over, so this one is not in the schedule. It only holds the nodes down.
        let hold = Fault(
            FaultLog.Fault(
                PlanStep(.loseDomain, atMilliseconds: 0), isPlanned: false, began: run.now),
            random: run.chance.stream(.nemesis))
        run.say(
            "last check: clusterctl status says that the cluster can lose \(domain)."
                + " Killing it; all chats must still work")
        for node in victims { try run[node].kill(for: hold) }
        let (failure, now) = (try failure(of: requests), run.now)
        run.history.calls[call].complete(
            failure == nil ? .ok : .fail, failure.map(JSONValue.text) ?? .null, at: now)
        for node in victims { try run[node].release(from: hold) }
        guard !run.schedule.steps.isEmpty else { return }
        // A restore or a recovery follows, and needs all nodes back.
        try run.turns.wait(for: "all nodes are ready") { run.watch.isReady(since: now) }
        _ = try run.clusterctl(["status", "--wait", "\(run.plan.healSeconds)"])
    }

    /// For each chat of the workload, a call with which one of its members can read it.
    private func readsOfAllChats(at address: SocketAddress) throws(ChaosFailure) -> [HTTPCall] {
        var unread = Set(run.history.sends.filter { $0.acceptedAt != nil }.map(\.chat)).sorted()
        var reads: [HTTPCall] = []
        for (name, password) in run.clients.workload.credentials where !unread.isEmpty {
            let logIn = HTTPCall.openSession(SessionRequest(name: name, password: password))
            let token = try run.turns.ask(
                [NodeRequest(logIn, to: address)], "log \(name) in", as: SessionAnswer.self)[0]
                .token
            let calls = unread.map {
                HTTPCall(.messages($0, .after(.zero), limit: 1), body: Bytes(), token: token)
            }
            let answers = try run.turns.ask(
                calls.map { NodeRequest($0, to: address) }, "read all chats")
            reads += zip(calls, answers).filter { $1.status == 200 }.map(\.0)
            unread = zip(unread, answers).filter { $1.status != 200 }.map(\.0)
        }
        return reads
    }

    /// The largest node, host or zone that `clusterctl status` says the cluster can lose. Nil if
    /// the command fails, lists all domains under `must_not_fail`, or does not print that key.
    private func dispensableDomain() throws(ChaosFailure) -> FailureDomain? {
        let result = try run.clusterctl(["status", "--wait", "15", "--json"])
        guard result.isSuccess else { return nil }
        let needed: [FailureDomain]
        do {
            guard let list = try JSONValue.parse(result.output)["must_not_fail"]?.array else {
                return nil
            }
            needed = try list.map { try NeededDomain(from: $0).domain }
        } catch {
            throw .answered("malformed status: \(error)")
        }
        let all = run.machines.filter(\.isWanted).flatMap { run.files.domains(of: $0.id) }
        var random = run.chance.stream(.nemesis, member: 2)
        let found = random.shuffled(Set(all).subtracting(needed).sorted())
            .max { run.nodes(in: $0).count < run.nodes(in: $1).count }
        guard let found, run.nodes(in: found).count == run.machines.count(where: \.isWanted) else {
            return found
        }
        run.report(
            Violation(GreenSurvives.name, "the status does not need \(found), which has all nodes"))
        return nil
    }

    /// Describes the first request that is refused, or gets no answer within `healSeconds`. Nil if
    /// all succeed.
    private func failure(of requests: [NodeRequest]) throws(ChaosFailure) -> String? {
        do throws(ChaosFailure) {
            let answers = try run.turns.ask(
                requests, "answers", within: .seconds(run.plan.healSeconds))
            return answers.first { $0.status >= 300 }.map { "\($0.status) \($0.body.text ?? "")" }
        } catch {
            guard case .timedOut = error else { throw error }
            return "\(error)"
        }
    }
}
