public import Base
import ChatWire

/// A history as the JSON array that `elle-cli --model list-append` reads.
///
/// Each chat is a list of the numbers of its messages. Elle needs whole lists, so pages that lack
/// the start or the end of their chat are left out.
public struct ElleExport: Sendable {
    private struct Transaction {
        let client: Int
        let invoked: WorldTime
        let completed: WorldTime?
        let outcome: Call.Outcome
        let input: JSONValue
        let output: JSONValue
    }

    private var transactions: [Transaction] = []
    public private(set) var readsCount = 0
    public private(set) var omittedReadsCount = 0

    public init(_ history: History) {
        // Only for lookups: its order is random.
        var numbers: [ClientMessageID: Int] = [:]
        for (number, send) in history.sends.enumerated() {
            numbers[send.id] = number
            let append: JSONValue = ["append", send.chat.rawValue.written, number.written]
            let outcome: Call.Outcome =
                switch send.outcome {
                case .accepted: .ok
                case .refused: .fail
                case .pending, .unknown: .info
                }
            transactions.append(
                Transaction(
                    client: send.client, invoked: send.invoked, completed: send.completed,
                    outcome: outcome, input: append, output: append))
        }
        for reading in history.readings + history.finalReadings {
            guard let entries = reading.entries else { continue }
            guard entries.first?.seq.rawValue == 1, entries.last?.seq == reading.head else {
                omittedReadsCount += 1
                continue
            }
            readsCount += 1
            let list = entries.compactMap { $0.clientID.flatMap { numbers[$0] } }
            let chat = reading.chat.rawValue.written
            transactions.append(
                Transaction(
                    client: reading.client, invoked: reading.invoked, completed: reading.completed,
                    outcome: .ok, input: ["r", chat, .null], output: ["r", chat, list.written]))
        }
    }

    /// One element of the array on each line.
    public func encoded() -> Bytes {
        let end = transactions.map { $0.completed ?? $0.invoked }.max() ?? .start
        let events: [(time: WorldTime, step: Int, offset: Int)] = transactions.indices.flatMap {
            [(transactions[$0].invoked, 0, $0), (transactions[$0].completed ?? end, 1, $0)]
        }
        var numbers = ProcessNumbers()
        var processes = transactions.map { _ in 0 }
        var writer = ByteWriter()
        writer.writeRaw("[")
        for (index, event) in events.sorted(by: <).enumerated() {
            let (transaction, isInvoke) = (transactions[event.offset], event.step == 0)
            let caller = "\(transaction.client)"
            if isInvoke {
                processes[event.offset] = numbers.begin(for: caller)
            } else {
                numbers.end(processes[event.offset], of: caller, transaction.outcome)
            }
            let element = JSONValue(members: [
                "index": index, "process": processes[event.offset],
                "type": isInvoke ? "invoke" : transaction.outcome.rawValue, "f": "txn",
                "value": [isInvoke ? transaction.input : transaction.output], "time": event.time,
            ])
            writer.writeRaw(Bytes(index == 0 ? "\n" : ",\n"))
            writer.writeRaw(element.encoded())
        }
        writer.writeRaw("\n]\n")
        return writer.take()
    }
}
