internal import Base
internal import ChatTypes

/// Finds the accounts whose names may have the words of a search. It takes 8 bytes for each word.
///
/// The index is built step by step, and covers the accounts before `end`. It is divided into
/// segments, so candidates come in the order of the accounts and a new name changes only one
/// segment. It may name an account that does not match, but never leaves out one that does. It is
/// not part of the replicated state.
struct NameIndex: Sendable {
    /// The first ten letters of a word, 5 bits each, and in the lowest bits the place of its
    /// account in the segment.
    typealias Row = UInt64

    private static let segmentAccounts = 4_096
    private static let letterBits: Row = 5
    private static let lettersMaximum: Row = 10
    /// The index is extended only for at least this many new accounts. Fewer are cheaper to scan
    /// than to sort in.
    private static let newAccountsMinimum = 16
    /// Only this many words of a search are looked up. They narrow the search enough.
    private static let wordsMaximum = 8
    /// A search has a budget of steps, which limits its time. Reading this many rows counts as one.
    private static let stepRows = 64

    /// The rows of each segment ascend.
    private var segments: [[Row]] = []
    /// The index covers the accounts before this position in `users`.
    private var end = 0

    // MARK: Building

    /// Adds further accounts to the index, up to the end of a segment. Each row counts as one step,
    /// and so do `NameWords.stepBytes` bytes of names.
    mutating func extend(over users: ChunkedArray<UserState>, stepsMaximum: Int) {
        guard users.count - end >= Self.newAccountsMinimum else { return }
        if end == segments.count * Self.segmentAccounts { segments.append([]) }
        let limit = min(users.count, segments.count * Self.segmentAccounts)
        var (rows, folded, bytesCount) = (segments.removeLast(), FoldedText(), 0)
        let oldCount = rows.count
        while end < limit, rows.count - oldCount + bytesCount / NameWords.stepBytes < stepsMaximum {
            bytesCount += Self.add(users[end].name, at: end, to: &rows, &folded)
            bytesCount += Self.add(users[end].displayName, at: end, to: &rows, &folded)
            end += 1
        }
        rows.sort()
        // `map` makes a copy without spare capacity.
        segments.append(rows.map { $0 })
    }

    /// Call it when either name of an account has changed.
    mutating func update(_ place: Int, in users: ChunkedArray<UserState>) {
        guard place < end else { return }
        let (segment, own) = place.quotientAndRemainder(dividingBy: Self.segmentAccounts)
        var (rows, folded) = ([Row](), FoldedText())
        for name in [users[place].name, users[place].displayName] {
            _ = Self.add(name, at: place, to: &rows, &folded)
        }
        segments[segment].removeAll { Self.place(in: $0) == own }
        for row in rows {
            let position = segments[segment].indices.lowerBound { segments[segment][$0] < row }
            segments[segment].insert(row, at: position)
        }
    }

    /// A missing row would hide a user, and a stale one would keep a deleted name in memory.
    func checkInvariants(over users: ChunkedArray<UserState>) {
        for (number, rows) in segments.enumerated() {
            var (expected, folded) = ([Row](), FoldedText())
            let first = number * Self.segmentAccounts
            for place in first..<min(first + Self.segmentAccounts, end) {
                _ = Self.add(users[place].name, at: place, to: &expected, &folded)
                _ = Self.add(users[place].displayName, at: place, to: &expected, &folded)
            }
            invariant(rows == expected.sorted(), "segment \(number) of the name index is stale")
        }
    }

    /// Adds a row for each word of the name. `folded` is a buffer for the name without case and
    /// accents. Returns the work of removing those, as the equivalent number of ASCII bytes.
    private static func add(
        _ name: String, at place: Int, to rows: inout [Row], _ folded: inout FoldedText
    ) -> Int {
        let bytesCount = NameWords.fold(name, into: &folded)
        forEachWord(in: folded.bytes) { rows.append($0.lowerBound | Row(place % segmentAccounts)) }
        return bytesCount
    }

    private static func place(in row: Row) -> Int { Int(row % Row(segmentAccounts)) }

    /// For each word, calls `body` with the range of rows in which all words with that prefix lie.
    private static func forEachWord(
        in folded: ArraySlice<UInt8>, _ body: (ClosedRange<Row>) -> Void
    ) {
        var (key, freeBits): (Row, Row) = (0, 64)
        // The lead byte of a multi-byte UTF-8 character is the same for many letters, so it is left
        // out. Of each other byte, the key takes the lowest 5 bits.
        for byte in folded where byte < 0xC0 {
            if byte == FoldedText.space {
                if freeBits < 64 { body(key...key | (1 &<< freeBits - 1)) }
                (key, freeBits) = (0, 64)
            } else if freeBits > 64 - lettersMaximum * letterBits {
                freeBits -= letterBits
                key |= Row(byte & 0x1F) &<< freeBits
            }
        }
    }

    // MARK: Searching

    /// An account that matches has a row in each of these ranges.
    ///
    /// - Parameter folded: words without case and accents, each between spaces.
    static func ranges(of folded: [UInt8]) -> [ClosedRange<Row>] {
        var ranges: [ClosedRange<Row>] = []
        forEachWord(in: folded[...]) { if ranges.count < wordsMaximum { ranges.append($0) } }
        return ranges
    }

    /// Returns the accounts that may match, from `start` to the end of its segment, ascending. It
    /// also returns that end. Nil if the index does not cover `start`.
    func candidates(
        for ranges: [ClosedRange<Row>], from start: Int, steps: inout Int
    ) -> (places: [Int], end: Int)? {
        guard start < end else { return nil }
        let (rows, first) = (
            segments[start / Self.segmentAccounts], start - start % Self.segmentAccounts
        )
        let segmentEnd = min(first + Self.segmentAccounts, end)
        // How many of the words each account has.
        var (counts, places) = ([UInt8](), [Int]())
        for (number, range) in ranges.enumerated() {
            let low = rows.indices.lowerBound { rows[$0] < range.lowerBound }
            steps += 1
            guard low < rows.count, range.contains(rows[low]) else { break }
            if counts.isEmpty { counts = [UInt8](repeating: 0, count: Self.segmentAccounts) }
            let matching = rows[low...].prefix { $0 <= range.upperBound }
            steps += matching.count / Self.stepRows
            for row in matching where counts[Self.place(in: row)] == number {
                let own = Self.place(in: row)
                counts[own] += 1
                if number == ranges.count - 1, first + own >= start { places.append(first + own) }
            }
        }
        places.sort()
        return (places, segmentEnd)
    }
}
