import Base

/// Ranges of a history file that this node fetches from another replica. It asks for them in
/// pieces, several at a time. Answers come in any order.
struct WantedBytes: Sendable {
    /// The most pieces that are asked for at once.
    static let questionsMaximum = 64

    private var pieces: [Range<Int>] = []
    private var arrived: [Bytes?]
    /// The pieces before this index have arrived.
    private var firstMissing = 0
    /// The pieces before this index were asked for.
    private var firstUnasked = 0

    /// - Parameter ranges: ascending.
    init(_ ranges: [Range<Int>], pieceBytes: Int) {
        for var range in ranges where !range.isEmpty {
            if let last = pieces.last, last.upperBound == range.lowerBound {
                range = pieces.removeLast().lowerBound..<range.upperBound
            }
            for start in stride(from: range.lowerBound, to: range.upperBound, by: pieceBytes) {
                pieces.append(start..<min(start + pieceBytes, range.upperBound))
            }
        }
        arrived = Array(repeating: nil, count: pieces.count)
    }

    var isComplete: Bool { firstMissing == pieces.count }
    /// Whether all pieces that were asked for so far have arrived. Others may remain to be asked
    /// for.
    var isAnswered: Bool { firstMissing >= firstUnasked }

    /// - Precondition: `isComplete`.
    var joined: Bytes {
        if arrived.count == 1, let only = arrived[0] { return only }
        var writer = ByteWriter(reserving: pieces.reduce(0) { $0 + $1.count })
        for case let bytes? in arrived { writer.writeRaw(bytes) }
        return writer.take()
    }

    /// The first missing pieces, to ask for next: at least one, and as many as fit into
    /// `bytesMaximum`.
    mutating func nextQuestions(bytesMaximum: Int) -> [Range<Int>] {
        var (questions, bytes): ([Range<Int>], Int) = ([], 0)
        for index in firstMissing..<pieces.count where arrived[index] == nil {
            bytes += pieces[index].count
            guard questions.isEmpty || bytes <= bytesMaximum,
                questions.count < Self.questionsMaximum
            else { break }
            questions.append(pieces[index])
            firstUnasked = index + 1
        }
        return questions
    }

    /// Whether these bytes are one of the pieces, and that piece has not arrived yet.
    func lacks(_ bytes: Bytes, at offset: Int) -> Bool { index(of: bytes, at: offset) != nil }

    mutating func add(_ bytes: Bytes, at offset: Int) {
        guard let index = index(of: bytes, at: offset) else { return }
        arrived[index] = bytes
        while !isComplete, arrived[firstMissing] != nil { firstMissing += 1 }
    }

    private func index(of bytes: Bytes, at offset: Int) -> Int? {
        let index = pieces.indices.lowerBound { pieces[$0].lowerBound < offset }
        guard index < pieces.count, pieces[index] == offset..<offset + bytes.count else {
            return nil
        }
        return arrived[index] == nil ? index : nil
    }
}
