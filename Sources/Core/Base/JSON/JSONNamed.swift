/// An enumeration that is encoded as a number in binary formats, and as a name in JSON.
public protocol JSONNamed: CaseIterable, Sendable {
    var jsonName: String { get }
}

extension JSONNamed {
    /// Nil if no case has this name.
    public init?(jsonName: String) {
        guard let named = Self.allCases.first(where: { $0.jsonName == jsonName }) else {
            return nil
        }
        self = named
    }

    /// All names, for error messages.
    public static var jsonNames: String { allCases.map(\.jsonName).joined(separator: ", ") }
}
