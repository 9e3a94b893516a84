extension LogLine {
    /// The most characters of a line's text, and of a string that another program has sent.
    public static let textCharactersMaximum = 1_000
    public static let foreignCharactersMaximum = 100

    /// For people: `2026-12-17T21:13:58.123Z info n1 g100 became leader at term 3
    /// [raft.became_leader]`. Each line ends with the name of its event, by which operators can
    /// look it up in the manual.
    public func plain(from node: NodeID, at time: WallTime) -> String {
        "\(time.iso8601) \(level.name) \(node) \(Self.printable(text, Self.textCharactersMaximum))"
            + " [\(event)]"
    }

    /// For programs: one JSON object. `time` is in milliseconds since 1970.
    public func json(from node: NodeID, at time: WallTime) -> String {
        var writer = JSONWriter(reserving: 256)
        writer.beginObject()
        writer.member("time", time.milliseconds)
        writer.member("level", level.name)
        writer.member("event", event)
        writer.member("node", UInt64(node.rawValue))
        for field in fields {
            switch field.value {
            case .integer(let number): writer.member(field.key, number)
            case .text(let text):
                writer.member(field.key, Self.printable(text, Self.textCharactersMaximum))
            }
        }
        writer.member("text", Self.printable(text, Self.textCharactersMaximum))
        writer.endObject()
        return writer.take().text ?? ""
    }

    /// Shortens text that another program has sent, so that it leaves room for the rest of the
    /// line.
    public static func foreign(_ value: some CustomStringConvertible) -> String {
        printable(value.description, foreignCharactersMaximum)
    }

    public static func foreign(_ text: Bytes) -> String {
        foreign(text.withUnsafeBytes { String(decoding: $0, as: UTF8.self) })
    }

    /// The first `maximum` characters of `text`, with a `?` for each that could forge or hide a
    /// line: controls, line and paragraph separators, and marks that change the writing direction.
    private static func printable(_ text: String, _ maximum: Int) -> String {
        var scalars = String.UnicodeScalarView()
        for (index, scalar) in text.unicodeScalars.enumerated() {
            guard index < maximum else { return String(scalars) + "..." }
            scalars.append(isPrintable(scalar) ? scalar : "?")
        }
        return String(scalars)
    }

    private static func isPrintable(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.properties.generalCategory {
        case .control, .format, .lineSeparator, .paragraphSeparator, .surrogate, .privateUse,
            .unassigned:
            false
        default: true
        }
    }
}
