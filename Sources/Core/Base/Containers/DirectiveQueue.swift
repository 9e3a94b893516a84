/// The directives of a component, in the order in which it gave them.
///
/// Two arrays take turns: the caller carries out one while the component fills the other. So a turn
/// needs no new memory.
public struct DirectiveQueue<Directive> {
    /// Not yet taken. Instances that append to an array get this one.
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
