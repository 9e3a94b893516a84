/// The names of the write-ahead log's files. Segments are `wal-` with sixteen hexadecimal digits,
/// and the files prepared for future segments are `spare-` likewise. A damaged segment is set aside
/// as `damaged-<n>-wal-…`.
public enum SegmentNames {
    /// Whether the file is a segment or a spare one.
    public static func isLogFile(_ name: FileName) -> Bool {
        sequence(ofSegment: name) != nil || number(ofSpare: name) != nil
    }

    /// Whether the file was set aside: as damaged, or as one that the node has abandoned or cannot
    /// replay (`LeftFiles`). Recovery needs only the name of such a file, and not its bytes.
    public static func isSetAside(_ name: FileName) -> Bool {
        number(ofSetAside: name) != nil || LeftFiles.contains(name)
    }

    /// Whether the file is a spare segment. Recovery needs only its size.
    public static func isSpare(_ name: FileName) -> Bool { number(ofSpare: name) != nil }

    static func segment(_ sequence: UInt64) -> FileName {
        FileName(made: "wal-" + LogStorageFailure.hex(sequence))
    }

    static func spare(_ number: UInt64) -> FileName {
        FileName(made: "spare-" + LogStorageFailure.hex(number))
    }

    static func setAside(_ number: UInt64, _ segment: FileName) -> FileName {
        FileName(made: "damaged-\(number)-" + segment.text)
    }

    static func number(ofSetAside name: FileName) -> UInt64? {
        guard name.text.hasPrefix("damaged-") else { return nil }
        let parts = name.text.split(separator: "-", maxSplits: 2)
        guard parts.count == 3, let number = UInt64(parts[1]),
            number < LogLimits.numbersEnd, let segment = FileName(String(parts[2])),
            sequence(ofSegment: segment) != nil
        else { return nil }
        return number
    }

    static func sequence(ofSegment name: FileName) -> UInt64? {
        guard let number = number(of: name, after: "wal-") else { return nil }
        return segment(number) == name ? number : nil
    }

    static func number(ofSpare name: FileName) -> UInt64? {
        guard let number = number(of: name, after: "spare-") else { return nil }
        return spare(number) == name ? number : nil
    }

    private static func number(of name: FileName, after prefix: String) -> UInt64? {
        guard name.text.hasPrefix(prefix) else { return nil }
        let number = UInt64(name.text.dropFirst(prefix.count), radix: 16)
        return number.flatMap { $0 < LogLimits.numbersEnd ? $0 : nil }
    }
}

enum LogLimits {
    /// Recovery accepts only sequence numbers, indexes and incarnations below this, so that later
    /// arithmetic cannot overflow. A billion writes a second would reach it after a century.
    static let numbersEnd: UInt64 = 1 << 62
}
