/// An effect of the state machine, and the log index of its command.
public struct AppliedEffect<Effect: Sendable>: Sendable {
    public let index: LogIndex
    public let effect: Effect

    @inlinable public init(index: LogIndex, effect: Effect) {
        self.index = index
        self.effect = effect
    }
}
