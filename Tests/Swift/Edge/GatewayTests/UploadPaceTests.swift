import Base
import Gateway
import Testing

@Suite("The pace of uploads")
struct UploadPaceTests {
    private static let bytes = 400_000
    private var pace = UploadPace<Int>()

    private static func at(_ milliseconds: Int64) -> Instant {
        Instant(nanoseconds: milliseconds * 1_000_000)
    }

    private mutating func due(adding count: Int = 0, at time: Int64) -> [Int] {
        for part in 0..<count { pace.add(part, bytes: Self.bytes, at: Self.at(time)) }
        var parts: [Int] = []
        while let part = pace.takeDue(at: Self.at(time)) { parts.append(part) }
        return parts
    }

    @Test("no part waits without recent messages")
    mutating func alone() {
        #expect(due(adding: 3, at: 0) == [0, 1, 2])
        pace.messageAccepted(since: Self.at(0), at: Self.at(1))
        #expect(due(adding: 3, at: 1_001) == [0, 1, 2])
        #expect(pace.nextDeadline == nil)
    }

    @Test(
        "parts are spaced by their cost, whatever the distance of the nodes",
        arguments: [1, 50] as [Int64])
    mutating func spacing(distance: Int64) {
        pace.messageAccepted(since: Self.at(0), at: Self.at(distance))
        for _ in 0..<30 {
            pace.partStored(bytes: Self.bytes, since: Self.at(0), at: Self.at(distance + 1))
        }
        #expect(due(adding: 3, at: 100) == [0])
        #expect(pace.nextDeadline == Self.at(116))
        #expect(due(at: 116) == [1])
    }

    @Test("a stall leaves uploads 4 MB/s, and no part waits longer than a second")
    mutating func bounds() {
        pace.messageAccepted(since: Self.at(8_999), at: Self.at(9_000))
        pace.partStored(bytes: Self.bytes, since: Self.at(0), at: Self.at(9_000))
        #expect(due(adding: 50, at: 9_000) == [0])
        #expect(pace.nextDeadline == Self.at(9_100))
        pace.messageAccepted(since: Self.at(9_998), at: Self.at(9_999))
        #expect(due(at: 10_000) == Array(1..<50))
    }
}
