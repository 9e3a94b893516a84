import Base

/// Holds an instance of another module inside the node, together with its directives that have not
/// been carried out yet.
struct Component<Instance: Sendable, Directive: Sendable>: Sendable {
    private var instance: Boxed<Instance>
    private var directives = DirectiveQueue<Directive>()

    init(_ instance: Instance) { self.instance = Boxed(instance) }

    var hasDirectives: Bool { !directives.isEmpty }
    mutating func takeDirectives() -> [Directive] { directives.take() }
    /// Takes back the array from `takeDirectives`, so that its memory is used again.
    mutating func reuse(_ taken: consuming [Directive]) { directives.reuse(taken) }

    /// Calls `body` with the instance, without copying it.
    @inline(__always) func read<Value>(_ body: (borrowing Instance) -> Value) -> Value {
        instance.read(body)
    }

    /// Calls the instance in place, without copying its state.
    mutating func call(_ body: (inout Instance, inout [Directive]) -> Void) {
        body(&instance.value, &directives.waiting)
    }
}
