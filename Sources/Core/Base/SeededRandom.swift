/// A random number generator that is passed as an argument. The same seed leads to the same numbers
/// on every machine and in every version.
///
/// It is xoshiro256** by Blackman and Vigna, seeded with SplitMix64. Do not use it for secrets.
public struct SeededRandom: RandomNumberGenerator, Sendable {
    private var state: (UInt64, UInt64, UInt64, UInt64)

    public init(seed: UInt64) {
        var mixState = seed
        state = (
            Self.splitMix(&mixState), Self.splitMix(&mixState), Self.splitMix(&mixState),
            Self.splitMix(&mixState)
        )
    }

    public mutating func next() -> UInt64 {
        let result = Self.rotate(state.1 &* 5, by: 7) &* 9
        let shifted = state.1 << 17
        state.2 ^= state.0
        state.3 ^= state.1
        state.1 ^= state.2
        state.0 ^= state.3
        state.2 ^= shifted
        state.3 = Self.rotate(state.3, by: 45)
        return result
    }

    /// Returns a uniformly distributed number in `0 ..< bound`.
    ///
    /// - Precondition: `bound > 0`.
    public mutating func below(_ bound: UInt64) -> UInt64 {
        invariant(bound > 0, "the upper bound of a random number is 0")
        return next(upperBound: bound)
    }

    public mutating func below(_ bound: Int) -> Int { Int(below(UInt64(bound))) }

    /// Returns true with the given probability.
    public mutating func chance(_ probability: Double) -> Bool {
        Double(next() >> 11) * 0x1p-53 < probability
    }

    /// Returns an independent generator for `purpose`. Drawing from it does not change the numbers
    /// of this one.
    public func stream(_ purpose: UInt64) -> SeededRandom {
        var mixState = state.0 ^ (purpose &* 0x9E37_79B9_7F4A_7C15)
        return SeededRandom(seed: Self.splitMix(&mixState))
    }

    private static func splitMix(_ state: inout UInt64) -> UInt64 {
        state &+= 0x9E37_79B9_7F4A_7C15
        var mixed = state
        mixed = (mixed ^ (mixed >> 30)) &* 0xBF58_476D_1CE4_E5B9
        mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
        return mixed ^ (mixed >> 31)
    }

    private static func rotate(_ value: UInt64, by count: UInt64) -> UInt64 {
        (value << count) | (value >> (64 - count))
    }
}
