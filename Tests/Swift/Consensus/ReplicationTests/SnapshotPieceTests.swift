import Raft
import Replication
import Testing
import Base

@Suite("The bytes of a snapshot's pieces")
struct SnapshotPieceTests {
    private let position = SnapshotPosition(index: LogIndex(77), term: Term(5))

    private var pieces: [SnapshotPiece] {
        [
            SnapshotPiece(
                position: position, offset: 0, totalBytes: 0, checksum: 0, bytes: Bytes()),
            SnapshotPiece(
                position: position, offset: 0, totalBytes: 5, checksum: 1, bytes: "hello"),
            SnapshotPiece(
                position: position, offset: 9, totalBytes: 20, checksum: .max, bytes: "hello"),
            SnapshotPiece(
                position: position, offset: SnapshotPiece.totalBytesMaximum - 1,
                totalBytes: SnapshotPiece.totalBytesMaximum, checksum: 9, bytes: "x"),
        ]
    }

    private var results: [SnapshotPieceResult] {
        [SnapshotPieceResult.Outcome.goOn, .done, .refused].map {
            SnapshotPieceResult(position: position, nextOffset: 12, outcome: $0)
        }
    }

    @Test func areReadAsTheyWereWritten() throws {
        for piece in pieces { #expect(try SnapshotPiece(decoding: piece.encoded()) == piece) }
        for result in results {
            #expect(try SnapshotPieceResult(decoding: result.encoded()) == result)
        }
    }

    @Test func showWhetherTheyAreIntact() {
        var piece = pieces[2]
        #expect(piece.isIntact)
        piece.bytes = "hellp"
        #expect(!piece.isIntact)
    }

    @Test func areRefusedWhenCutOrWithSomethingBehind() {
        for bytes in pieces.map({ $0.encoded() }) {
            for count in 0..<bytes.count {
                #expect(throws: DecodeFailure.self) {
                    try SnapshotPiece(decoding: bytes.slice(0..<count))
                }
            }
            #expect(throws: DecodeFailure.self) {
                try SnapshotPiece(decoding: Bytes(bytes.array + [0]))
            }
        }
        for bytes in results.map({ $0.encoded() }) {
            for count in 0..<bytes.count {
                #expect(throws: DecodeFailure.self) {
                    try SnapshotPieceResult(decoding: bytes.slice(0..<count))
                }
            }
            #expect(throws: DecodeFailure.self) {
                try SnapshotPieceResult(decoding: Bytes(bytes.array + [0]))
            }
        }
    }

    @Test(arguments: [
        (UInt64(0), SnapshotPiece.totalBytesMaximum + 1), (6, 5), (1, 5), (.max, 5), (.max, .max),
    ])
    func areRefusedWhenTheyReachOutOfTheSnapshot(_ offset: UInt64, _ totalBytes: UInt64) {
        let piece = SnapshotPiece(
            position: position, offset: offset, totalBytes: totalBytes, checksum: 3,
            bytes: "hello")
        #expect(throws: DecodeFailure.self) { try SnapshotPiece(decoding: piece.encoded()) }
    }

    @Test func neverTrapOrPassABoundWithFlippedBits() {
        var random = SeededRandom(seed: 5)
        var refusals = 0
        let samples = pieces.map { $0.encoded() } + results.map { $0.encoded() }
        for _ in 0..<20_000 {
            var array = samples[random.below(samples.count)].array
            for _ in 0...random.below(4) {
                array[random.below(array.count)] ^= 1 << UInt8(random.below(8))
            }
            do throws(DecodeFailure) {
                let piece = try SnapshotPiece(decoding: Bytes(array))
                #expect(piece.totalBytes <= SnapshotPiece.totalBytesMaximum)
                #expect(UInt64(piece.bytes.count) <= piece.totalBytes - piece.offset)
                #expect(piece.encoded().array == array)
            } catch {
                refusals += 1
            }
            do throws(DecodeFailure) {
                #expect(try SnapshotPieceResult(decoding: Bytes(array)).encoded().array == array)
            } catch {
                refusals += 1
            }
        }
        #expect(refusals > 20_000)
    }
}
