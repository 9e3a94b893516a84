import AdminWire
import Base
import ChatWire
import ClientCore
import HTTPWire
import SystemIO

// HTTP requests to nodes.
extension ClusterRun {
    private static let requestsMaximum = 24

    /// Sends each request once; nil for those without an answer in time.
    func askOnce(
        _ requests: [NodeRequest], within timeout: Duration = .seconds(2)
    ) throws(ChaosFailure) -> [HTTPResponse?] {
        var results: [HTTPResponse?] = []
        while results.count < requests.count {
            let batch = requests[results.count...].prefix(Self.requestsMaximum)
            results += try askTogether(Array(batch), within: timeout)
        }
        return results
    }

    private func askTogether(
        _ batch: [NodeRequest], within timeout: Duration
    ) throws(ChaosFailure) -> [HTTPResponse?] {
        responses.removeAll()
        for (number, request) in batch.enumerated() {
            let key = loop.open(request.address)
            owners[key] = .request(number)
            pendingRequests[number] = (key, HTTPResponseDecoder())
            loop.send(request.bytes, over: key)
        }
        let end = SystemClock.instant() + timeout
        while !pendingRequests.isEmpty, SystemClock.instant() < end { try turn(until: end) }
        for (_, (key, _)) in pendingRequests {
            loop.close(key)
            owners[key] = nil
        }
        pendingRequests.removeAll()
        return batch.indices.map { responses[$0] ?? nil }
    }

    /// Repeats each request until its answer is not one that says to try again.
    func ask(
        _ requests: [NodeRequest], _ what: String, within timeout: Duration = .seconds(60)
    ) throws(ChaosFailure) -> [HTTPResponse] {
        let end = SystemClock.instant() + timeout
        var results: [HTTPResponse?] = Array(repeating: nil, count: requests.count)
        while true {
            let missing = results.indices.filter { results[$0] == nil }
            guard !missing.isEmpty else { return results.compactMap(\.self) }
            let answers = try askOnce(missing.map { requests[$0] }, within: .seconds(15))
            for (index, answer) in zip(missing, answers) {
                guard let answer, ![429, 503, 504].contains(answer.status) else { continue }
                results[index] = answer
            }
            guard SystemClock.instant() < end else {
                let last = answers.compactMap { $0.map { "\($0.status) \($0.body.text ?? "")" } }
                throw .timedOut("\(what); \(last.first ?? "no node answers")")
            }
            if results.contains(nil) { try pause(.milliseconds(100)) }
        }
    }

    /// Sends requests of the client API and decodes the answers.
    func ask<Answer: Body>(
        _ requests: [NodeRequest], _ what: String, as type: Answer.Type = Answer.self
    ) throws(ChaosFailure) -> [Answer] {
        var results: [Answer] = []
        for response in try ask(requests, what) {
            guard (200..<300).contains(response.status) else {
                throw .answered("\(what): \(response.status) \(response.body.text ?? "")")
            }
            do throws(FrameFailure) {
                results.append(try Answer(decoding: response.body))
            } catch {
                throw .answered("\(what): malformed answer: \(error)")
            }
        }
        return results
    }

    func handleResponse(_ number: Int, _ key: UInt64, _ event: SocketLoop.Event) {
        guard var (_, decoder) = pendingRequests[number] else { return }
        switch event {
        case .connected: return
        case .received(let bytes):
            decoder.append(bytes)
            do throws(HTTPFailure) {
                guard let response = try decoder.next() else {
                    pendingRequests[number] = (key, decoder)
                    return
                }
                responses[number] = response
            } catch {
                responses[number] = HTTPResponse?.none
            }
        case .closed: responses[number] = HTTPResponse?.none
        }
        pendingRequests[number] = nil
        owners[key] = nil
        loop.close(key)
    }

    // MARK: Admin requests

    /// The status of each node; nil for those that do not answer.
    func statuses() throws(ChaosFailure) -> [StatusReport?] {
        let requests = nodes.map {
            NodeRequest(AdminRoutes.status(), to: $0.files.admins, token: files.adminToken)
        }
        var reports: [StatusReport?] = []
        for answer in try askOnce(requests) {
            guard let answer, answer.status == 200 else {
                reports.append(nil)
                continue
            }
            do throws(AdminFailure) {
                reports.append(try StatusReport.decode(answer.body))
            } catch {
                throw .answered("malformed status: \(error)")
            }
        }
        return reports
    }

    /// For each group, the leader with the highest term. Nil if a node is not ready or does not
    /// answer, or a group has no leader.
    func leaders() throws(ChaosFailure) -> SortedMap<ReplicaGroupID, NodeID>? {
        let reports = try statuses()
        var leaders: SortedMap<ReplicaGroupID, (node: NodeID, term: Term)> = SortedMap()
        for report in reports {
            guard let report, report.node.state == .ready else { return nil }
            for group in report.groups where group.role == .leader {
                if let other = leaders[group.group], other.term >= group.term { continue }
                leaders[group.group] = (group.node, group.term)
            }
        }
        var found: SortedMap<ReplicaGroupID, NodeID> = SortedMap()
        for group in files.groups {
            guard let leader = leaders[group] else { return nil }
            found[group] = leader.node
        }
        return found
    }

    func waitForLeaders() throws(ChaosFailure) {
        let end = SystemClock.instant() + .seconds(60)
        while try leaders() == nil {
            guard SystemClock.instant() < end else {
                throw .timedOut("every group has a leader and every node is ready")
            }
            try pause(.milliseconds(50))
        }
    }
}
