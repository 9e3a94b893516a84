/// The async sequences through which an app gets one kind of value, such as events. Each sequence
/// gets every value. A sequence that falls too far behind ends with `overflow`.
struct Subscribers<Element: Sendable> {
    typealias Stream = AsyncThrowingStream<Element, any Error>

    private static var elementsWaitingMaximum: Int { 10_000 }

    private var continuations: [Stream.Continuation] = []
    /// Why the client has ended; nil while it runs.
    private var ending: ChatClientFailure?

    mutating func add() -> Stream {
        Stream(bufferingPolicy: .bufferingOldest(Self.elementsWaitingMaximum)) {
            if let ending { $0.finish(throwing: ending) } else { continuations.append($0) }
        }
    }

    mutating func publish(_ element: Element) {
        continuations.removeAll { continuation in
            if case .enqueued = continuation.yield(element) { return false }
            continuation.finish(throwing: ChatClientFailure.overflow)
            return true
        }
    }

    mutating func end(_ reason: ChatClientFailure) {
        for continuation in continuations {
            continuation.finish(throwing: reason == .closed ? nil : reason)
        }
        (continuations, ending) = ([], reason)
    }
}
