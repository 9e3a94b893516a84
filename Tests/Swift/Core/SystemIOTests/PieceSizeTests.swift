import SystemIO
import Testing

@Suite struct PieceSizeTests {
    /// The MiB of each piece of a file of 31 MiB, given the time to sync so many MiB.
    private func pieces(syncMilliseconds: (Int) -> Int) -> [Int] {
        var (size, pieces) = (PieceSize(), [Int]())
        while pieces.reduce(0, +) < 31 {
            pieces.append(size.bytes >> 20)
            size.adapt(toSyncOf: .milliseconds(syncMilliseconds(size.bytes >> 20)))
        }
        return pieces
    }

    @Test("pieces double if each sync is slow whatever its size")
    func slowSyncs() { #expect(pieces { _ in 1_000 } == [1, 2, 4, 8, 16]) }

    @Test("pieces stay small on a sound disk, and on one that lacks bandwidth")
    func otherDisks() {
        #expect(pieces { _ in 5 }.max() == 1)
        #expect(pieces { $0 * 300 }.max() == 2)
    }
}
