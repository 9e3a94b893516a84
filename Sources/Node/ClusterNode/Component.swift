import Base

/// An instance of another module as a component of the node, with the directives that it gave and
/// nobody has carried out yet.
struct Component<Instance: Sendable, Directive: Sendable>: Sendable {
    /// Has one element. The array keeps it on the heap, so that the node stays small.
    private var instance: [Instance]
    private var directives = DirectiveQueue<Directive>()

    init(_ instance: Instance) { self.instance = [instance] }

    var hasDirectives: Bool { !directives.isEmpty }
    mutating func takeDirectives() -> [Directive] { directives.take() }
    mutating func reuse(_ taken: consuming [Directive]) { directives.reuse(taken) }

    /// Shows `body` the instance without copying it.
    @inline(__always) func read<Value>(_ body: (borrowing Instance) -> Value) -> Value {
        instance.read(at: 0, body)
    }

    /// Calls the instance where it is, without copying its state.
    mutating func call(_ body: (inout Instance, inout [Directive]) -> Void) {
        body(&instance[0], &directives.waiting)
    }
}
