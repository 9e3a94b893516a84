/// Makes a struct that stores it cheap to read when the struct is large.
///
/// The compiler copies a struct of known layout before each call of a method that does not change
/// it: some 30 ns for 1.5 KB. A struct with an existential inside is passed by its address instead.
/// So state machines with kilobytes of fields store one of these:
///
///     private let byAddress = PassedByAddress()
///
/// Mark small members that such a struct's own mutating methods ask `@inline(never)`: inlined, they
/// work on a copy of everything, with all its references. A profile shows that as
/// `initializeWithCopy` of the struct.
public struct PassedByAddress: Sendable {
    private let none: (any Sendable)? = nil

    public init() {}
}
