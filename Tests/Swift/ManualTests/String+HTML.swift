import Foundation

extension String {
    /// The text after each `opening`, up to the next `closing`.
    func parts(between opening: String, and closing: Character) -> [String] {
        components(separatedBy: opening).dropFirst().map { String($0.prefix { $0 != closing }) }
    }

    /// The values of an HTML attribute, in the order of the text.
    func values(of attribute: String) -> [String] { parts(between: " \(attribute)=\"", and: "\"") }
}
