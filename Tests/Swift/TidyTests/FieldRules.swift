import Foundation

/// Keeps `AddedField` the one way to add a field to a stored value.
enum FieldRules {
    /// How often the sources write a field in the way of formats 3 to 7. These uses must stay,
    /// because stored bytes never change, but none may be added.
    static let additionsMaximum = 44

    static func additionsCount(in file: SourceFile) -> Int {
        guard !file.isTest else { return 0 }
        let code = String(file.code.joined().filter { !$0.isWhitespace })
        return ["write(addition:", "additionTag"]
            .map { code.components(separatedBy: $0).count - 1 }.reduce(0, +)
    }

    /// The compiler cannot check how a type's bytes begin, so only `Base` says what is an anchor.
    static func anchors(in file: SourceFile) -> [Finding] {
        guard !file.isTest, file.module != "Base" else { return [] }
        let rule = "only Base names FieldAnchor: put the field before one of its anchors"
        return file.code.indices.filter { file.code[$0].contains("FieldAnchor") }
            .map { Finding(path: file.path, line: $0 + 1, rule: rule) }
    }
}
