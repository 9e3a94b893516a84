public import Base

/// The figures of one benchmark case of one system, as one line: `peer=etcd case=put_c1 ops_s=850
/// p50_us=1130 ...`. `chatbench` prints such lines, and so do the programs that measure other
/// systems.
public struct FigureLine: Hashable, Sendable {
    /// The name of the measured system, such as `rookery` or `etcd`.
    public let peer: String
    public let caseName: String
    /// The figures by name. Values that are not numbers are left out.
    public let values: [String: Double]

    public init(peer: String, caseName: String, values: [String: Double]) {
        self.peer = peer
        self.caseName = caseName
        self.values = values
    }

    /// Parses a line; nil unless it begins with `peer=` and `case=`.
    public init?(_ line: some StringProtocol) {
        var words = line.split(whereSeparator: { $0 == " " || $0 == "\t" })[...]
        guard let peer = Self.value(of: "peer", in: words.popFirst()),
            let caseName = Self.value(of: "case", in: words.popFirst())
        else { return nil }
        var values: [String: Double] = [:]
        for word in words {
            let parts = word.split(separator: "=", maxSplits: 1)
            guard parts.count == 2, let value = Double(String(parts[1])), value.isFinite else {
                continue
            }
            values[String(parts[0])] = value
        }
        self.init(peer: peer, caseName: caseName, values: values)
    }

    /// Whether no message was lost, doubled, changed or reordered.
    var isComplete: Bool {
        ["lost", "doubled", "changed", "reordered"].allSatisfy { values[$0, default: 0] == 0 }
    }

    /// The line itself, with the figures in the order of their names.
    public var text: String {
        let figures = sortedValues.map { "\($0.key)=\(Figure.hundredths($0.value))" }
        return (["peer=\(peer)", "case=\(caseName)"] + figures).joined(separator: " ")
    }

    /// One JSON object.
    public func encoded() -> Bytes {
        var object = JSONObject()
        object.set("peer", to: .text(peer))
        object.set("case", to: .text(caseName))
        for (name, value) in sortedValues { object.set(name, to: .number(value)) }
        return JSONValue.object(object).encoded()
    }

    private var sortedValues: [(key: String, value: Double)] { values.sorted { $0.key < $1.key } }

    private static func value<Word: StringProtocol>(of name: String, in word: Word?) -> String? {
        guard let word, word.hasPrefix(name + "="), word.count > name.count + 1 else { return nil }
        return String(word.dropFirst(name.count + 1))
    }
}
