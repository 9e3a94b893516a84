import Base
import Testing

@Suite struct InstantTests {
    /// From 9,223,372,037 nanoseconds on, the attoseconds need more than 64 bits.
    @Test(arguments: [0, 1, 9_223_372_036, 9_223_372_037, 18_446_744_074, Int64.max], [1, -1])
    func durationsKeepTheirNanoseconds(length: Int64, sign: Int64) {
        let (zero, other) = (Instant(nanoseconds: 0), Instant(nanoseconds: length * sign))
        #expect(other - zero == .nanoseconds(length * sign))
        #expect(zero + .nanoseconds(length * sign) == other)
    }

    @Test func fractionsOfANanosecondAreCutOff() {
        #expect((Duration.nanoseconds(-3) / 2).nanoseconds == -1)
        #expect((Duration.seconds(200) / 3).nanoseconds == 66_666_666_666)
    }
}
