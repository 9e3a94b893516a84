/// Why the program cannot go on.
struct CostsFailure: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }
}
