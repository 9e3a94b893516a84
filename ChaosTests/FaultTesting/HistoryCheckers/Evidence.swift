import Base
import ChatWire

/// An operation that the report of a violation lists as evidence.
struct Evidence {
    let times: ClosedRange<WorldTime>
    let text: String

    init(_ text: String, from begin: WorldTime, to end: WorldTime?) {
        self.text = text
        times = begin...max(begin, end ?? begin)
    }

    init(_ send: History.Send) {
        let result =
            switch send.outcome {
            case .accepted(let seq, _, _): "accepted as \(seq)"
            case .refused(let code): "refused with \(code.rawValue)"
            case .pending, .unknown: "the outcome is unknown"
            }
        self.init(
            "client\(send.client + 1) sent '\(send.text.prefix(24))' to \(send.chat): \(result)"
                + Self.origin(send.node), from: send.invoked, to: send.completed)
    }

    init(_ change: History.Change) {
        self.init(
            "client\(change.client + 1) asked for \(change.kind): done at \(change.seq ?? .zero)",
            from: change.invoked, to: change.completed)
    }

    /// - Parameter seq: the position whose entry matters.
    init(_ reading: History.Reading, at seq: SequenceNumber? = nil) {
        let entry = seq.map { seq in
            ", with " + (reading.entries?.first { $0.seq == seq }.map(Self.name) ?? "no \(seq)")
        }
        self.init(
            "client\(reading.client + 1) read \(reading.chat): the head \(reading.head)"
                + Self.origin(reading.node) + (entry ?? ""), from: reading.invoked,
            to: reading.completed)
    }

    init(_ showing: History.Showing) {
        self.init(
            "client\(showing.client + 1) was shown \(Self.name(showing.entry))", from: showing.at,
            to: nil)
    }

    /// Such as `1.250000 to 1.300000 s: client1 read ...`.
    var sentence: String {
        let ends = [times.lowerBound, times.upperBound].map { $0.description.drop { $0 == " " } }
        return (ends[0] == ends[1] ? "\(ends[0])" : "\(ends[0]) to \(ends[1])") + " s: \(text)"
    }

    private static func origin(_ node: Int?) -> String { node.map { " by n\($0 + 1)" } ?? "" }

    private static func name(_ entry: EntryFrame) -> String {
        let text = entry.text?.text.map { " '\($0.prefix(24))'" } ?? ""
        return "\(entry.chat):\(entry.seq), \(entry.kind)\(text) of \(entry.from), digest "
            + String(entry.digest, radix: 16)
    }
}

extension Violation {
    init(_ checker: String, _ detail: String, showing evidence: [Evidence?]) {
        self.init(checker, detail)
        let shown = evidence.compactMap(\.self).sorted { $0.times.lowerBound < $1.times.lowerBound }
        operations = shown.map(\.sentence)
        guard let first = shown.first, let end = shown.map(\.times.upperBound).max() else { return }
        times = first.times.lowerBound...end
    }
}

/// Where a client saw an entry.
enum Sighting: Sendable {
    case finalReading(Int)
    case reading(Int)
    case showing(Int)

    func evidence(of seq: SequenceNumber, in history: History) -> Evidence {
        switch self {
        case .finalReading(let offset): Evidence(history.finalReadings[offset], at: seq)
        case .reading(let offset): Evidence(history.readings[offset], at: seq)
        case .showing(let offset): Evidence(history.showings[offset])
        }
    }
}
