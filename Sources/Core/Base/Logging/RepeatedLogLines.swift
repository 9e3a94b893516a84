/// Leaves out repetitions of lines that are `isLimited`, so that a port scanner or a lost peer
/// cannot fill the log.
///
/// The same event of the same peer, group and hook is printed once a minute. When the minute is
/// over, the last line that was left out is printed, with the number of omitted lines. All other
/// lines are printed at once.
public struct RepeatedLogLines: Sendable {
    public static let interval: Duration = .seconds(60)
    /// The most kinds of lines that are tracked apart. Beyond that, the lines of an event count
    /// together, whichever peers and groups they name.
    public static let kindsMaximum = 1_000

    /// Lines of the same kind count as repetitions of each other.
    private struct Kind: Hashable, Comparable, Sendable {
        let event: String
        /// The replica groups and the peers that the line names. Peers are stored as negative
        /// numbers, to keep them apart from groups.
        var subjects: [Int64]
        /// The name of the hook (an operator's server that the cluster calls) that the line is
        /// about. The configuration limits how many names there are.
        var hook = ""

        init(_ line: LogLine) {
            event = line.event
            subjects = line.fields.compactMap { field in
                switch field {
                case .group(let group): Int64(group.rawValue)
                case .peer(let node): -1 - Int64(node.rawValue)
                default: nil
                }
            }
            for case .hook(let name) in line.fields { hook = name }
        }

        static func < (left: Kind, right: Kind) -> Bool {
            guard left.event == right.event else { return left.event < right.event }
            guard left.hook == right.hook else { return left.hook < right.hook }
            return left.subjects.lexicographicallyPrecedes(right.subjects)
        }
    }

    /// The minute after a printed line, in which further lines of its kind are left out.
    private struct Minute: Sendable {
        var end: Instant
        var omittedCount = 0
        var lastOmitted: (line: LogLine, at: Instant)?
    }

    private var minutes: SortedMap<Kind, Minute> = SortedMap()

    public init() {}

    /// The next end of a minute in which lines were left out.
    public var nextDeadline: Instant? {
        minutes.values.lazy.filter { $0.omittedCount > 0 }.map(\.end).min()
    }

    /// Appends what is to be printed: lines that are due, and `line` unless it must be left out.
    public mutating func add(_ line: LogLine, at now: Instant, into lines: inout [LogLine]) {
        guard line.isLimited else { return lines.append(line) }
        timeDidAdvance(to: now, into: &lines)
        var kind = Kind(line)
        if minutes[kind] == nil, minutes.count >= Self.kindsMaximum { kind.subjects = [] }
        let isRepeat =
            minutes.update(kind) { minute in
                minute.omittedCount += 1
                minute.lastOmitted = (line, now)
                return true
            } ?? false
        guard !isRepeat else { return }
        minutes[kind] = Minute(end: now + Self.interval)
        lines.append(line)
    }

    /// Ends the minutes that are over, and appends a line for each that has left some out.
    public mutating func timeDidAdvance(to now: Instant, into lines: inout [LogLine]) {
        for (kind, minute) in minutes where minute.end <= now {
            if let last = minute.lastOmitted {
                lines.append(last.line.repeated(minute.omittedCount, age: now - last.at))
                minutes[kind] = Minute(end: now + Self.interval)
            } else {
                minutes.removeValue(forKey: kind)
            }
        }
    }
}
