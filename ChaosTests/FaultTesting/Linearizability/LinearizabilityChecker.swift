/// Decides whether a history is linearizable: each operation took effect at one moment between its
/// call and its return.
///
/// Uses Wing and Gong's search with Lowe's memory of tried states (as in Porcupine). The search is
/// exponential at worst, so it is bounded and may give up.
///
/// The search goes through the calls and returns by time, and places an operation next if the model
/// gives the answer that the client got. When it reaches the return of an operation that it could
/// not place, it backtracks. It never tries the same state twice with the same placed operations.
public struct LinearizabilityChecker<Model: SequentialModel>: Sendable {
    public enum Verdict: Hashable, Sendable {
        /// One order that explains the history, as offsets into it. It omits operations of unknown
        /// outcome that no response depends on.
        case linearizable(order: [Int])
        /// No order explains the history. `explained` is the longest prefix that was found, `stuck`
        /// the operation whose response does not follow from it.
        case violation(explained: [Int], stuck: Int)
        /// The search gave up after this many steps.
        case undecided(steps: Int)
    }

    /// A bit set of operations, numbered in the order of their calls. The search takes them roughly
    /// in that order, so the set begins with words that are all ones, and only counts those.
    private struct Taken: Hashable {
        private var fullWordsCount = 0
        private var words: [UInt64] = []

        func adding(_ rank: Int) -> Taken {
            var next = self
            let word = rank / 64 - fullWordsCount
            next.words += repeatElement(0, count: max(0, word + 1 - words.count))
            next.words[word] |= 1 << UInt64(rank % 64)
            let full = next.words.prefix { $0 == .max }.count
            next.words.removeFirst(full)
            next.fullWordsCount += full
            return next
        }
    }

    private struct Tried: Hashable {
        let taken: Taken
        let state: Model.State
    }

    public let model: Model
    /// The search gives up after this many steps.
    public let stepsMaximum: Int

    public init(model: Model, stepsMaximum: Int = 5_000_000) {
        self.model = model
        self.stepsMaximum = stepsMaximum
    }

    public func check(_ history: [Operation<Model.Input, Model.Output>]) -> Verdict {
        var events = EventList(history)
        var current = Tried(taken: Taken(), state: model.initial)
        var order: [(operation: Int, before: Tried)] = []
        var tried: Set<Tried> = []
        var (explained, stuck) = ([Int](), 0)
        // The length of the common prefix of `order` and `explained`.
        var agreedCount = 0
        var cursor = events.first
        var steps = 0
        // When no return is left, all responses are explained.
        while events.returnsLeft > 0 {
            steps += 1
            guard steps <= stepsMaximum else { return .undecided(steps: stepsMaximum) }
            if let event = cursor, !events.isReturn(event) {
                let operation = events.operation(of: event)
                let rank = events.rank(of: operation)
                if let next = place(history[operation], rank, after: current, &tried) {
                    order.append((operation, current))
                    current = next
                    events.remove(operation)
                    cursor = events.first
                } else {
                    cursor = events.next(after: event)
                }
                continue
            }
            // This operation returned before it was placed, so the last placement was wrong.
            if let event = cursor, order.count >= explained.count {
                explained.replaceSubrange(
                    agreedCount..., with: order[agreedCount...].map(\.operation))
                agreedCount = order.count
                stuck = events.operation(of: event)
            }
            guard let last = order.popLast() else {
                return .violation(explained: explained, stuck: stuck)
            }
            current = last.before
            agreedCount = min(agreedCount, order.count)
            events.restore(last.operation)
            cursor = events.next(after: events.call(of: last.operation))
        }
        return .linearizable(order: order.map(\.operation))
    }

    /// The state with `operation` as the next one; nil if the model forbids it, or if this state
    /// was tried before.
    private func place(
        _ operation: Operation<Model.Input, Model.Output>, _ rank: Int, after current: Tried,
        _ tried: inout Set<Tried>
    ) -> Tried? {
        let state = model.state(
            after: operation.input, answered: operation.returned?.output, in: current.state)
        // An operation without a response and without an effect explains nothing.
        guard let state, operation.returned != nil || state != current.state else { return nil }
        let next = Tried(taken: current.taken.adding(rank), state: state)
        return tried.insert(next).inserted ? next : nil
    }
}
