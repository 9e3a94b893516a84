/// The directives (requests for I/O or for other components) that a component has issued, in order.
///
/// The queue alternates between two arrays: the caller carries out the directives in one while the
/// component fills the other. So an iteration of the event loop allocates no memory.
public struct DirectiveQueue<Directive> {
    /// The directives that have not been taken yet. Pass this array to instances that append their
    /// directives to an `inout` array.
    public var waiting: [Directive] = []
    @usableFromInline var buffers = DoubleBuffer<Directive>()

    @inlinable public init() {}

    @inlinable public var isEmpty: Bool { waiting.isEmpty }

    @inlinable public mutating func append(_ directive: Directive) { waiting.append(directive) }

    /// Takes all directives. Return the array with `reuse` once they are carried out.
    @inlinable public mutating func take() -> [Directive] { buffers.take(&waiting) }

    @inlinable
    public mutating func reuse(_ taken: consuming [Directive]) { buffers.giveBack(taken) }
}

extension DirectiveQueue: Sendable where Directive: Sendable {}
