/// The calls and returns of a history in order of time, as a linked list. Operations can be removed
/// and restored in reverse order.
struct EventList {
    private struct Event {
        let operation: Int
        let isReturn: Bool
        let time: Int64
    }

    private var events: [Event] = []
    private var following: [Int] = []
    private var preceding: [Int] = []
    private var calls: [Int]
    private var ranks: [Int]
    private var returns: [Int?]
    private var head: Int
    /// The number of returns in the list.
    private(set) var returnsLeft = 0

    private static var none: Int { -1 }

    init<Input, Output>(_ history: [Operation<Input, Output>]) {
        calls = Array(repeating: 0, count: history.count)
        ranks = calls
        returns = Array(repeating: nil, count: history.count)
        for (offset, operation) in history.enumerated() {
            events.append(Event(operation: offset, isReturn: false, time: operation.calledAt))
            guard let (_, time) = operation.returned else { continue }
            events.append(Event(operation: offset, isReturn: true, time: time))
            returnsLeft += 1
        }
        // At equal times calls come first, so that an operation that returns when another one is
        // called counts as concurrent with it.
        events.sort {
            ($0.time, $0.isReturn ? 1 : 0, $0.operation) < (
                $1.time, $1.isReturn ? 1 : 0, $1.operation
            )
        }
        var callsCount = 0
        for (place, event) in events.enumerated() {
            if event.isReturn {
                returns[event.operation] = place
            } else {
                calls[event.operation] = place
                ranks[event.operation] = callsCount
                callsCount += 1
            }
            following.append(place + 1 < events.count ? place + 1 : Self.none)
            preceding.append(place - 1)
        }
        head = events.isEmpty ? Self.none : 0
    }

    var first: Int? { head == Self.none ? nil : head }

    func next(after place: Int) -> Int? {
        following[place] == Self.none ? nil : following[place]
    }

    func isReturn(_ place: Int) -> Bool { events[place].isReturn }
    func operation(of place: Int) -> Int { events[place].operation }
    func call(of operation: Int) -> Int { calls[operation] }
    /// How many operations were called before this one.
    func rank(of operation: Int) -> Int { ranks[operation] }

    mutating func remove(_ operation: Int) {
        unlink(calls[operation])
        guard let place = returns[operation] else { return }
        unlink(place)
        returnsLeft -= 1
    }

    /// - Precondition: `operation` is the most recently removed one that is not restored yet.
    mutating func restore(_ operation: Int) {
        if let place = returns[operation] {
            link(place)
            returnsLeft += 1
        }
        link(calls[operation])
    }

    private mutating func unlink(_ place: Int) {
        let (before, after) = (preceding[place], following[place])
        if before == Self.none { head = after } else { following[before] = after }
        if after != Self.none { preceding[after] = before }
    }

    /// Restores an event between the neighbours that it had before.
    private mutating func link(_ place: Int) {
        let (before, after) = (preceding[place], following[place])
        if before == Self.none { head = place } else { following[before] = place }
        if after != Self.none { preceding[after] = place }
    }
}
