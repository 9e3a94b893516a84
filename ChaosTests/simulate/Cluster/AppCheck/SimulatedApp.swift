import Base
import ClusterNode
import FaultTesting
import Gateway
import Settings

/// The app's server that checks messages, and the record of its answers.
///
/// The first word of a text chooses the answer, so a retry gets the same one. While the faults
/// last, the app also fails and is slow at random, for the workload's messages too.
struct SimulatedApp: Sendable {
    enum Answer: String, CaseIterable, Sendable {
        case accept, change, refuse, fail

        /// Reads the answer from the text's first word. Other texts, such as the workload's, are
        /// accepted.
        init(to text: String) {
            self = Self.allCases.first { text.hasPrefix($0.rawValue + " ") } ?? .accept
        }
    }

    static let reason = "not in this chat"
    private static let timeout = 400 * Nanoseconds.millisecond

    private var random: SeededRandom
    /// The answers so far, by the text that the app was asked about. Never iterate over this
    /// dictionary, because its order differs between runs.
    private(set) var answers: [String: [Answer]] = [:]

    init(_ chance: Chance) { random = chance.stream(.receivers, member: 1) }

    /// The settings of the hook that checks messages. The seed chooses its `onFailure`.
    static func hooks(_ chance: Chance) -> [HookSettings] {
        var (check, random) = (CheckSettings(), chance.stream(.receivers, member: 2))
        check.timeout = .nanoseconds(timeout)
        check.onFailure = random.choice(of: CheckSettings.OnFailure.allCases)
        var hooks = SimulatedHook.settings(for: [HookSettings.check])
        for index in hooks.indices { (hooks[index].name, hooks[index].check) = ("check", check) }
        return hooks
    }

    static func changed(_ text: String) -> String { "censored " + text }

    /// Returns the response, and the nanoseconds until the node has it.
    mutating func respond(to text: String, isReliable: Bool) -> (CheckResponse, delay: Int64) {
        let answer = !isReliable && random.chance(0.04) ? .fail : Answer(to: text)
        answers[text, default: []].append(answer)
        let isSlow = !isReliable && random.chance(0.05)
        let delay =
            isSlow
            ? random.within(0...Self.timeout) : random.delay(around: 10 * Nanoseconds.millisecond)
        let body: JSONValue
        switch answer {
        case .accept: body = ["result": "accept"]
        case .change: body = ["result": "change", "text": .text(Self.changed(text))]
        case .refuse: body = ["result": "refuse", "reason": .text(Self.reason)]
        case .fail:
            let failures: [(CheckResponse, Int64)] = [
                (.none("timed out"), Self.timeout), (.none("connection refused"), 0),
                (.status(403, body: #"{"result":"accept"}"#), delay),
                (.status(200, body: "OK"), delay),
            ]
            return random.choice(of: failures)
        }
        return (.status(200, body: body.encoded()), delay)
    }
}

extension SimulatedCluster {
    mutating func checkMessage(_ body: Bytes, from node: Int) -> (WorkResult, at: WorldTime) {
        transcript.mix(XXH64.hash(body), 0xC4EC)
        var text: String?
        do throws(JSONFailure) {
            text = try JSONValue.parse(body)["events"]?.array?.first?["entry"]?["text"]?.string
        } catch {
            violations.append(Violation("AnswersAreWellFormed", "to the check: \(error)"))
        }
        let (response, delay) = app.respond(to: text ?? "", isReliable: receivers.isReliable)
        transcript.record(now, "n\(node + 1) checks \(text?.prefix(40) ?? ""): \(response)")
        return (.messageChecked(response), now.advanced(by: delay))
    }
}
