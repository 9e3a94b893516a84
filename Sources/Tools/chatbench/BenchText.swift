public import Base

/// The texts of the messages. Each contains its message's number, so all differ.
public struct BenchText: Sendable {
    /// The text before a number is written over its start.
    public let filler: Bytes

    /// - Parameter count: length of each text in bytes, at least 1.
    public init(bytes count: Int) {
        let words = Array("The quick brown rook castles over the lazy king. ".utf8)
        filler = Bytes((0..<count).map { words[$0 % words.count] })
    }

    /// The text of message `number`.
    public func text(of number: UInt64) -> Bytes {
        var bytes = filler.array
        bytes.withUnsafeMutableBytes { writeNumber(number, into: $0) }
        return Bytes(bytes)
    }

    /// Writes the number of a message over the start of the filler.
    func writeNumber(_ number: UInt64, into text: UnsafeMutableRawBufferPointer) {
        var left = number
        var place = 0
        // Start with the last digits: they differ most, and short texts have space for few.
        repeat {
            text[place] = UInt8(ascii: "0") + UInt8(left % 10)
            left /= 10
            place += 1
        } while left > 0 && place < filler.count
    }
}
