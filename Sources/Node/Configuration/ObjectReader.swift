/// Reads the members of one object of a configuration file, and collects all errors.
///
/// A method such as `text` reports a missing key, and one such as `textIfAny` allows it. Both
/// report an invalid value, and then return nil.
public struct ObjectReader {
    private static let unknownKeysNamedMaximum = 20

    /// The name of the object in error messages; nil for the top level.
    let name: String?
    public let line: Int
    private let members: [LocatedMember]
    public private(set) var problems: [LocatedProblem] = []
    /// The keys that were asked for. `finish` reports all others.
    private var knownKeys: [String] = []

    public struct LocatedProblem {
        public let line: Int
        public let message: String
    }

    public init(_ members: [LocatedMember], name: String?, line: Int) {
        self.members = members
        self.name = name
        self.line = line
    }

    private func named(_ key: String) -> String {
        name.map { "\"\(key)\" in \"\($0)\"" } ?? "\"\(key)\""
    }

    public mutating func report(_ line: Int, _ message: String) {
        problems.append(LocatedProblem(line: line, message: message))
    }

    /// Takes over the errors of a nested object's reader.
    public mutating func adopt(_ other: ObjectReader) { problems += other.problems }

    // MARK: Members

    public mutating func member(_ key: String) -> LocatedMember? {
        knownKeys.append(key)
        return members.first { $0.key == key }
    }

    private mutating func required(_ key: String) -> LocatedMember? {
        let member = member(key)
        if member == nil { report(line, "\(named(key)) is missing") }
        return member
    }

    /// Reports that the member's value has the wrong type.
    private mutating func wrong(_ member: LocatedMember, _ expected: String) {
        report(
            member.line,
            "\(named(member.key)) must be \(expected), not \(member.value.content.kind)")
    }

    /// Reports that the value of `key` has the right type, but breaks a rule.
    mutating func refuse(_ key: String, expected: String) {
        report(member(key)?.line ?? line, "\(named(key)) must be \(expected)")
    }

    /// A string of 1 ... 4,096 bytes.
    public mutating func text(_ key: String) -> String? {
        required(key).flatMap { text(of: $0) }
    }

    /// A name that can stand in paths and log lines as it is.
    mutating func plainName(_ key: String) -> String? {
        guard let name = text(key) else { return nil }
        guard Self.isPlain(name) else {
            let line = member(key)?.line ?? self.line
            report(line, "\(named(key)) must be 1 to 64 of a-z, 0-9 and \"-\", not \"\(name)\"")
            return nil
        }
        return name
    }

    static func isPlain(_ name: String) -> Bool {
        (1...64).contains(name.utf8.count)
            && name.utf8.allSatisfy { byte in
                switch byte {
                case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"),
                    UInt8(ascii: "-"):
                    true
                default: false
                }
            }
    }

    public mutating func flagIfAny(_ key: String) -> Bool? {
        guard let member = member(key) else { return nil }
        guard case .flag(let flag) = member.value.content else {
            wrong(member, "true or false")
            return nil
        }
        return flag
    }

    public mutating func textIfAny(_ key: String) -> String? {
        member(key).flatMap { text(of: $0) }
    }

    mutating func choiceIfAny<Choice: RawRepresentable<String> & CaseIterable>(
        _ key: String
    ) -> Choice? {
        guard let member = member(key) else { return nil }
        if case .text(let text) = member.value.content, let choice = Choice(rawValue: text) {
            return choice
        }
        let choices = Choice.allCases.map(\.rawValue)
        let expected = choices.map { "\"\($0)\"" }.joined(separator: " or ")
        if case .text(let text) = member.value.content {
            refuse(key, expected: expected + Self.hint(for: text, among: choices))
        } else {
            wrong(member, expected)
        }
        return nil
    }

    private mutating func text(of member: LocatedMember) -> String? {
        guard case .text(let text) = member.value.content else {
            wrong(member, "a string")
            return nil
        }
        guard 1...4_096 ~= text.utf8.count, !text.utf8.contains(0) else {
            report(member.line, "\(named(member.key)) must have 1 to 4096 bytes, none of them zero")
            return nil
        }
        return text
    }

    mutating func integer(_ key: String, _ range: ClosedRange<Int64>, unit: String) -> Int64? {
        required(key).flatMap { integer(of: $0, range, unit: unit) }
    }

    public mutating func integerIfAny(
        _ key: String, _ range: ClosedRange<Int64>, unit: String
    ) -> Int64? {
        member(key).flatMap { integer(of: $0, range, unit: unit) }
    }

    /// A whole number or a fraction.
    public mutating func numberIfAny(_ key: String, _ range: ClosedRange<Int64>) -> Double? {
        guard let member = member(key) else { return nil }
        var number = Double.nan
        if case .integer(let integer) = member.value.content { number = Double(integer) }
        if case .number(let fraction) = member.value.content { number = fraction }
        guard Double(range.lowerBound)...Double(range.upperBound) ~= number else {
            report(
                member.line,
                "\(named(key)) must be a number of \(range.lowerBound) to \(range.upperBound)")
            return nil
        }
        return number
    }

    private mutating func integer(
        of member: LocatedMember, _ range: ClosedRange<Int64>, unit: String
    ) -> Int64? {
        let unit = unit.isEmpty ? "" : " " + unit
        let expected = "a whole number of \(range.lowerBound) to \(range.upperBound)\(unit)"
        guard case .integer(let integer) = member.value.content else {
            if case .number(let number) = member.value.content {
                report(member.line, "\(named(member.key)) must be \(expected), not \(number)")
            } else {
                wrong(member, expected)
            }
            return nil
        }
        guard range ~= integer else {
            report(member.line, "\(named(member.key)) must be \(expected), not \(integer)")
            return nil
        }
        return integer
    }

    mutating func list(_ key: String) -> (line: Int, elements: [LocatedValue])? {
        guard let member = required(key) else { return nil }
        guard case .list(let elements) = member.value.content else {
            wrong(member, "a list")
            return nil
        }
        return (member.line, elements)
    }

    public mutating func listIfAny(_ key: String) -> (line: Int, elements: [LocatedValue])? {
        member(key) == nil ? nil : list(key)
    }

    /// A reader for the object `key`; nil if it is missing or no object.
    public mutating func object(_ key: String) -> ObjectReader? {
        guard let member = member(key) else { return nil }
        guard case .object(let members) = member.value.content else {
            wrong(member, "an object")
            return nil
        }
        return ObjectReader(members, name: key, line: member.line)
    }

    // MARK: Unknown keys

    /// Reports the keys that were not read: the first ones by name, and the number of the others.
    public mutating func finish() {
        let accepted = Set(knownKeys)
        let unknown = members.filter { !accepted.contains($0.key) }
        for member in unknown.prefix(Self.unknownKeysNamedMaximum) {
            let hint = Self.hint(for: member.key, among: knownKeys)
            report(member.line, "unknown key \(named(member.key))\(hint)")
        }
        let others = unknown.dropFirst(Self.unknownKeysNamedMaximum)
        if let next = others.first { report(next.line, "further unknown keys: \(others.count)") }
    }

    private static func hint(for word: String, among known: [String]) -> String {
        NearestWord.guess(word, among: known).map { " (did you mean \"\($0)\"?)" } ?? ""
    }
}
