import Base
import ChatWire
import HTTPWire
import SystemIO

// HTTP requests for which the caller waits.
extension Turns {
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
        let exchanges = batch.map { Exchange($0, within: timeout, sockets) }
        let end = SystemClock.instant() + timeout
        while !exchanges.allSatisfy(\.isOver) { try turn(until: end) }
        return exchanges.map(\.response)
    }

    /// Retries each request until it gets an answer other than 429, 503 or 504.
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
}
