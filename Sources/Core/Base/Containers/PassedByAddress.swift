/// A marker field that keeps the compiler from copying a large struct for each method call.
///
/// The compiler copies a struct of known layout before each call of a method that does not change
/// it: some 30 ns for 1.5 KB. A struct with an existential inside is passed by its address instead.
/// So state machines with kilobytes of fields store one of these:
///
///     private let byAddress = PassedByAddress()
///
/// If such a struct's mutating methods call its small non-mutating members, mark those
/// `@inline(never)`. When inlined, they work on a copy of the whole struct, with all its
/// references. A profile shows that as `initializeWithCopy` of the struct.
public struct PassedByAddress: Sendable {
    /// Always nil. Only its type matters, which is an existential.
    private let none: (any Sendable)? = nil

    public init() {}
}
