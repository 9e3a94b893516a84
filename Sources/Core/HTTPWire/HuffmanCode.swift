/// A canonical prefix code for the symbols `0 ..< lengths.count` (RFC 1951 §3.2.2).
struct HuffmanCode {
    /// In bits. 0 for a symbol without a code.
    let lengths: [Int]
    /// The codes with their bits reversed. The stream is written lowest bit first, but a Huffman
    /// code must begin with its highest bit.
    let reversedCodes: [Int]

    init(lengths: [Int]) {
        var codes: [Int] = Array(repeating: 0, count: lengths.count)
        var next: Int = 0
        for length in stride(from: 1, through: lengths.max() ?? 0, by: 1) {
            for symbol in lengths.indices where lengths[symbol] == length {
                for place in 0..<length { codes[symbol] = 2 * codes[symbol] + (next >> place) & 1 }
                next += 1
            }
            next <<= 1
        }
        self.lengths = lengths
        reversedCodes = codes
    }

    /// Builds the shortest code that it can find for symbols that occur `counts` times, with at
    /// most `bitsMaximum` bits for each. `counts` must have at least two elements.
    init(counts: [Int], bitsMaximum: Int) {
        var weights: [Int] = counts
        // Decoders refuse a code with unused bit patterns, so at least two symbols get one.
        for symbol in 0..<2 { weights[symbol] = max(1, weights[symbol]) }
        var lengths: [Int] = Self.depths(of: weights)
        // More even weights make a flatter tree.
        while lengths.contains(where: { $0 > bitsMaximum }) {
            weights = weights.map { ($0 + 1) / 2 }
            lengths = Self.depths(of: weights)
        }
        self.init(lengths: lengths)
    }

    /// The depth of each symbol in the Huffman tree, which is the length of its code. The tree is
    /// built by joining the two lightest trees until one is left.
    private static func depths(of weights: [Int]) -> [Int] {
        var depths: [Int] = Array(repeating: 0, count: weights.count)
        var trees: [(weight: Int, symbols: [Int])] = weights.indices.map { (weights[$0], [$0]) }
        trees.removeAll { $0.weight == 0 }
        trees.sort { $0.weight > $1.weight }
        while let first = trees.popLast(), let second = trees.popLast() {
            let weight: Int = first.weight + second.weight
            let symbols: [Int] = first.symbols + second.symbols
            for symbol in symbols { depths[symbol] += 1 }
            let place: Int = trees.firstIndex { $0.weight <= weight } ?? trees.count
            trees.insert((weight, symbols), at: place)
        }
        return depths
    }
}
