import Base
import ClientOperations
import ClusterNode
import Testing
import chatnode

@Suite("The keys of an issuer")
struct IssuerKeyCacheTests {
    private static let start = Instant(nanoseconds: 0)
    private static let unknown = SignatureCheck(
        issuer: "work", algorithm: "EdDSA", keyID: "new", signed: "a", signature: "b")
    private var cache = IssuerKeyCache(at: start)

    @Test("are read every 5 minutes, and every 3 s in a flood", arguments: [(0, 2), (50, 200)])
    mutating func pace(checksPerSecond: Int, readings: Int) {
        var (count, answered) = (0, 0)
        for second in 0...597 {
            for _ in 0..<checksPerSecond { cache.check(Self.unknown, for: WorkID(rawValue: 1)) }
            if cache.beginReading(at: Self.start + .seconds(second)) {
                count += 1
                cache.endReading(with: count % 2 == 0 ? [] : nil)
            }
            answered += cache.takeVerdicts().count
        }
        #expect(count == readings)
        #expect(answered == 598 * checksPerSecond)
    }

    @Test("are read again for a check that came during a reading")
    mutating func duringAReading() {
        _ = cache.beginReading(at: Self.start)
        cache.check(Self.unknown, for: WorkID(rawValue: 1))
        cache.endReading(with: [])
        #expect(cache.takeVerdicts().isEmpty)
        _ = cache.beginReading(at: Self.start + .seconds(3))
        cache.endReading(with: [])
        #expect(cache.takeVerdicts().map(\.1) == [.unknownKey])
    }
}
