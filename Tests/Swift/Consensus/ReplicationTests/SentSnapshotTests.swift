import LogStorage
import Raft
import Replication
import Settings
import Testing
import Base

@Suite("A sent snapshot")
struct SentSnapshotTests {
    private let texts = (1...6).map { "command \($0) of a follower's long absence" }

    /// The first node leads; the third one lacks entries that are gone from the log.
    private func absence(keptBytesMaximum: Int = 1 << 20) throws -> ReplicaCluster {
        var cluster = try ReplicaCluster(3) {
            $0.snapshotLogEntries = 3
            $0.keptEntries = 0
            $0.keptBytesMaximum = keptBytesMaximum
            $0.snapshotPartBytes = 64
        }
        cluster.elect(0)
        cluster.members[2].isCutOff = true
        cluster.carryOut(texts, at: 0)
        cluster.holdsPieces = true
        cluster.members[2].isCutOff = false
        cluster.pass(.milliseconds(200))
        _ = cluster.takeSaid(2)
        return cluster
    }

    /// Lets the held envelopes through, round by round; answers the pieces.
    private func exchange(_ cluster: inout ReplicaCluster) -> [SnapshotPiece] {
        var pieces: [SnapshotPiece] = []
        while true {
            let held = cluster.takeHeld()
            guard !held.isEmpty else { return pieces }
            for (from, to, envelope) in held {
                if case .piece(let piece) = envelope { pieces.append(piece) }
                cluster.hand(envelope, from: from, to: to)
            }
            cluster.settle()
        }
    }

    private func heldPiece(_ cluster: ReplicaCluster) throws -> SnapshotPiece {
        for (_, _, envelope) in cluster.mail {
            if case .piece(let piece) = envelope { return piece }
        }
        throw Missing.piece
    }

    private enum Missing: Error { case piece }

    @Test func thatIsGivenUpIsFreedByWorkersOnBothSides() throws {
        var cluster = try absence()
        for (from, to, envelope) in cluster.takeHeld() {
            cluster.hand(envelope, from: from, to: to)
        }
        cluster.members[2].isCutOff = true
        cluster.holdsPieces = false
        for index in [0, 2] { _ = cluster.takeSaid(index) }
        cluster.pass(.seconds(100))
        for index in [0, 2] { #expect(cluster.takeSaid(index).count { $0.word == "release" } == 1) }
    }

    @Test func comesInPiecesAndTheLogGoesOnBehindIt() throws {
        var cluster = try absence()
        let pieces = exchange(&cluster)
        #expect(pieces.count > 3)
        var offset: UInt64 = 0
        for piece in pieces {
            #expect(piece.offset == offset)
            #expect(piece.bytes.count <= 64)
            offset += UInt64(piece.bytes.count)
        }
        #expect(offset == pieces[0].totalBytes)
        #expect(cluster.texts(2) == texts)
        cluster.carryOut(["more"], at: 0)
        cluster.pass(.milliseconds(100))
        #expect(cluster.texts(2) == texts + ["more"])
        let digests = cluster.members.map(\.replica.machine.digest)
        #expect(digests[2] == digests[0])
        // What a snapshot skips is told to nobody; what comes behind it is.
        let told = cluster.members[2].replica.takeEffects().map(\.effect)
        #expect(told.last == "more")
        #expect(!told.contains("\(texts[5])"))
    }

    /// The leader keeps no more log for it than the snapshot's size and `keptBytesMaximum`.
    @Test(arguments: [(6, 1), (60, 2)])
    func isTheLastOneUnlessTheLogOutgrowsIt(commandsCount: Int, snapshotsCount: Int) throws {
        var cluster = try absence(keptBytesMaximum: 0)
        let more = (1...commandsCount).map { "meanwhile \($0)" }
        for text in more { cluster.carryOut([text], at: 0) }
        var pieces = exchange(&cluster)
        cluster.pass(.milliseconds(200))
        pieces += exchange(&cluster)
        #expect(pieces.count { $0.offset == 0 } == snapshotsCount)
        #expect(cluster.texts(2) == texts + more)
    }

    @Test func takesTheStatesPlaceOnlyWhenItsRecordIsDurable() throws {
        var cluster = try absence()
        cluster.members[2].holdsSaves = true
        _ = exchange(&cluster)
        #expect(cluster.texts(2).isEmpty)
        cluster.members[2].holdsDisk = true
        let goOns = cluster.takeSaid(2).map(\.word)
        #expect(goOns.dropLast(2).allSatisfy { $0 == "goOn(n1)" })
        #expect(goOns.suffix(2) == ["restore", "save"])
        cluster.save(2)
        #expect(cluster.takeSaid(2).map(\.word) == ["snapshotInstalled", "awaitArrived"])
        #expect(cluster.texts(2).isEmpty)
        cluster.persistNext(2)
        #expect(cluster.texts(2) == texts)
        #expect(cluster.members[2].replica.applied == LogIndex(7))
        #expect(cluster.takeSaid(2).map(\.word).contains("done(n1)"))
    }

    @Test func settlesBeforeAnyMessageMayTouchTheLog() throws {
        var cluster = try absence()
        cluster.members[2].holdsSaves = true
        _ = exchange(&cluster)
        cluster.members[2].holdsDisk = true
        cluster.save(2)
        _ = cluster.takeSaid(2)
        // An append that would fit behind the snapshot, and a vote request of a later term.
        let entry = LogEntry(index: LogIndex(8), term: Term(1), kind: .noop, payload: Bytes())
        let append = RaftMessage.append(
            RaftMessage.AppendRequest(
                term: Term(1), previous: SnapshotPosition(index: LogIndex(7), term: Term(1)),
                commit: LogIndex(8), round: 0, entries: [entry]))
        let request = RaftMessage.voteRequest(
            RaftMessage.VoteRequest(term: Term(9), lastIndex: LogIndex(99), lastTerm: Term(8)))
        for message in [append, request] { cluster.hand(.message(message), from: 0, to: 2) }
        #expect(cluster.takeSaid(2).isEmpty)
        cluster.persistNext(2)
        _ = cluster.takeSaid(2)
        cluster.hand(.message(append), from: 0, to: 2)
        #expect(cluster.takeSaid(2).map(\.word).contains("entries(1)"))
    }

    @Test func asksForWhatIsMissingWhenAPieceIsOutOfOrder() throws {
        var cluster = try absence()
        let first = try heldPiece(cluster)
        _ = cluster.takeHeld()
        var later = first
        later.offset = 64
        for (piece, next) in [(later, UInt64(0)), (first, 64), (first, 64)] {
            cluster.hand(.piece(piece), from: 0, to: 2)
            #expect(results(&cluster) == [result(first, next)])
        }
        // Another snapshot's middle spoils nothing, and neither does a gap.
        var other = later
        other.position = SnapshotPosition(index: LogIndex(8), term: Term(1))
        cluster.hand(.piece(other), from: 0, to: 2)
        #expect(results(&cluster) == [result(other, 0)])
        later.offset = 65
        cluster.hand(.piece(later), from: 0, to: 2)
        #expect(results(&cluster) == [result(first, 64)])
        // Whoever sends it: it is the same snapshot.
        later.offset = 64
        cluster.hand(.piece(later), from: 1, to: 2)
        #expect(results(&cluster) == [result(first, 128)])
    }

    private func result(_ piece: SnapshotPiece, _ next: UInt64) -> SnapshotPieceResult {
        SnapshotPieceResult(position: piece.position, nextOffset: next, outcome: .goOn)
    }

    private func results(_ cluster: inout ReplicaCluster) -> [SnapshotPieceResult] {
        _ = cluster.takeHeld()
        return cluster.takeSaid(2).compactMap { directive in
            if case .sendPieceResult(let result, _) = directive { result } else { nil }
        }
    }

    @Test func goesOnBehindWhatAnAnswerThatWasLostHadTaken() throws {
        var cluster = try absence()
        let first = try heldPiece(cluster)
        // The answer to the first is lost; the first comes again, then all the others.
        let held = cluster.takeHeld()
        cluster.hand(.piece(first), from: 0, to: 2)
        #expect(cluster.takeHeld().count == 1)
        cluster.mail = held
        let pieces = exchange(&cluster)
        #expect(pieces.map(\.offset).prefix(3) == [0, 64, 128])
        #expect(cluster.texts(2) == texts)
    }

    @Test func asksAgainForAPieceThatWasSpoiltOnTheWay() throws {
        var cluster = try absence()
        var spoilt = 0
        var offsets: [UInt64] = []
        while true {
            let held = cluster.takeHeld()
            guard !held.isEmpty else { break }
            for (from, to, envelope) in held {
                guard case .piece(var piece) = envelope else {
                    cluster.hand(envelope, from: from, to: to)
                    continue
                }
                offsets.append(piece.offset)
                if offsets.count % 2 == 1 {
                    var array = piece.bytes.array
                    array[spoilt % array.count] ^= 0x10
                    piece.bytes = Bytes(array)
                    spoilt += 1
                }
                cluster.hand(.piece(piece), from: from, to: to)
            }
            cluster.settle()
        }
        #expect(spoilt > 2)
        #expect(offsets.prefix(4) == [0, 0, 64, 64])
        #expect(cluster.texts(2) == texts)
    }

    @Test func isGivenUpForNowWhenEveryPieceIsSpoilt() throws {
        var cluster = try absence()
        var sent = 0
        while true {
            let held = cluster.takeHeld()
            guard !held.isEmpty, sent < 100 else { break }
            for (from, to, envelope) in held {
                guard case .piece(var piece) = envelope else {
                    cluster.hand(envelope, from: from, to: to)
                    continue
                }
                sent += 1
                piece.bytes = Bytes([UInt8](repeating: 0, count: piece.bytes.count))
                cluster.hand(.piece(piece), from: from, to: to)
            }
            cluster.settle()
        }
        #expect(sent == 9)
        cluster.pass(.milliseconds(400))
        _ = exchange(&cluster)
        #expect(cluster.texts(2) == texts)
    }

    @Test func thatAddsUpToAnotherChecksumIsRefusedAndStartsAgain() throws {
        var cluster = try absence()
        let first = try heldPiece(cluster)
        _ = cluster.takeHeld()
        let body = Bytes([UInt8](repeating: 7, count: Int(first.totalBytes)))
        let piece = SnapshotPiece(
            position: first.position, offset: 0, totalBytes: first.totalBytes,
            checksum: first.checksum, bytes: body)
        cluster.hand(.piece(piece), from: 0, to: 2)
        #expect(cluster.takeSaid(2).map(\.word) == ["snapshotFailure", "release", "refused(n1)"])
        cluster.hand(.piece(first), from: 0, to: 2)
        #expect(results(&cluster) == [result(first, 64)])
    }

    @Test func waitsForLeaveBeforeEachPiece() throws {
        var cluster = try absence()
        cluster.holdsLeave = true
        let held = cluster.takeHeld()
        cluster.hand(held[0].envelope, from: 0, to: 2)
        let answer = cluster.takeHeld()
        _ = cluster.takeSaid(0)
        cluster.hand(answer[0].envelope, from: 2, to: 0)
        #expect(cluster.takeSaid(0).map(\.word) == ["wantPiece(n3)"])
        cluster.allowPieces()
        #expect(cluster.takeSaid(0).map(\.word) == ["piece(n3)"])
        // Leave that comes too late, or twice, sends nothing.
        cluster.tell(0, .pieceAllowed(to: ReplicaCluster.member(2)))
        cluster.tell(0, .pieceAllowed(to: ReplicaCluster.member(1)))
        #expect(cluster.takeSaid(0).isEmpty)
    }

    @Test func toAFollowerThatNeverAnswersIsGivenUpAndHoldsUpNobody() throws {
        var cluster = try absence()
        _ = cluster.takeHeld()
        cluster.carryOut(["more"], at: 0)
        #expect(cluster.texts(1) == texts + ["more"])
        cluster.pass(.seconds(31))
        // Raft has asked for it again, and it comes from the start.
        #expect(try heldPiece(cluster).offset == 0)
        _ = exchange(&cluster)
        cluster.pass(.milliseconds(200))
        #expect(cluster.texts(2) == texts + ["more"])
    }

    @Test func isSentAgainAfterARefusal() throws {
        var cluster = try absence()
        let first = try heldPiece(cluster)
        let held = cluster.takeHeld()
        let refusal = SnapshotPieceResult(
            position: first.position, nextOffset: 0, outcome: .refused)
        cluster.hand(.result(refusal), from: 2, to: 0)
        #expect(held.count == 1)
        #expect(cluster.takeHeld().isEmpty)
        cluster.pass(.milliseconds(200))
        #expect(try heldPiece(cluster) == first)
        _ = exchange(&cluster)
        #expect(cluster.texts(2) == texts)
    }

    @Test func goesOnFromTheNewLeaderWhenTheOldOneIsGone() throws {
        var cluster = try absence()
        cluster.hand(.piece(try heldPiece(cluster)), from: 0, to: 2)
        _ = cluster.takeHeld()
        cluster.members[0].isCutOff = true
        cluster.elect(1)
        #expect(cluster.members[1].replica.isLeader)
        cluster.pass(.milliseconds(200))
        let pieces = exchange(&cluster)
        #expect(pieces.first?.offset == 0)
        #expect(cluster.texts(2) == texts)
    }

    @Test func thatIsNoStateIsRefusedAndObserved() throws {
        var cluster = try absence()
        let first = try heldPiece(cluster)
        _ = cluster.takeHeld()
        var random = SeededRandom(seed: 11)
        for count in [0, 3, 8, 40, 200] {
            let body = Bytes((0..<count).map { _ in UInt8(truncatingIfNeeded: random.next()) })
            let piece = SnapshotPiece(
                position: first.position, offset: 0, totalBytes: UInt64(count),
                checksum: CRC32C.checksum(of: body), bytes: body)
            cluster.hand(.piece(piece), from: 0, to: 2)
            cluster.settleOnce()
            #expect(
                cluster.takeSaid(2).map(\.word) == [
                    "restore", "snapshotFailure", "release", "refused(n1)",
                ],
                "\(count) bytes")
        }
        #expect(cluster.texts(2).isEmpty)
        cluster.hand(.piece(first), from: 0, to: 2)
        #expect(cluster.takeSaid(2).map(\.word) == ["goOn(n1)"])
    }

    @Test func thatIsNotNeededIsDoneAtOnce() throws {
        var cluster = try absence()
        var piece = try heldPiece(cluster)
        piece.position = SnapshotPosition(index: LogIndex(3), term: Term(1))
        cluster.hand(.piece(piece), from: 0, to: 1)
        #expect(cluster.takeSaid(1).last?.word == "done(n1)")
    }

    /// Crashes the receiver after so many pieces, or in the later steps.
    @Test(arguments: ["some pieces", "all pieces", "the file", "the record"])
    func startsAnewWhenTheReceiverRestartsAfter(_ step: String) throws {
        var cluster = try absence()
        cluster.members[2].holdsSaves = true
        cluster.members[2].holdsDisk = true
        if step == "some pieces" {
            cluster.hand(try #require(cluster.takeHeld().first).envelope, from: 0, to: 2)
        } else {
            _ = exchange(&cluster)
        }
        if step == "the file" || step == "the record" { cluster.save(2) }
        if step == "the record" {
            while cluster.members[2].disk.persistNext() != nil {}
        }
        cluster.members[2].holdsSaves = false
        cluster.members[2].holdsDisk = false
        _ = cluster.takeHeld()
        try cluster.restart(2)
        #expect(cluster.texts(2) == (step == "the record" ? texts : []))
        cluster.tell(0, .bulkLinkLost(NodeID(3)))
        cluster.tell(0, .peerUnreachable(NodeID(3)))
        cluster.holdsPieces = false
        cluster.pass(.milliseconds(400))
        #expect(cluster.texts(2) == texts)
        cluster.carryOut(["more"], at: 0)
        cluster.pass(.milliseconds(100))
        #expect(cluster.texts(2) == texts + ["more"])
    }

    @Test func goesOnWhereItWasWhenTheLinkBreaksInTheMiddle() throws {
        var cluster = try absence()
        for _ in 0..<4 {
            cluster.hand(try #require(cluster.takeHeld().first).envelope, from: 0, to: 2)
            cluster.mail.map(\.envelope).forEach { cluster.hand($0, from: 2, to: 0) }
            cluster.mail.removeFirst()
            cluster.allowPieces()
        }
        _ = cluster.takeHeld()
        cluster.tell(0, .bulkLinkLost(NodeID(3)))
        cluster.tell(2, .bulkLinkLost(NodeID(1)))
        _ = cluster.takeSaid(0)
        cluster.pass(.milliseconds(200))
        // The same state is offered, and not encoded again.
        #expect(!cluster.takeSaid(0).map(\.word).contains("encodeTransfer"))
        let pieces = exchange(&cluster)
        #expect(pieces.map(\.offset).prefix(2) == [0, 256])
        #expect(cluster.texts(2) == texts)
    }

    @Test func startsAnewWhenNobodyCameBackForIt() throws {
        var cluster = try absence()
        cluster.hand(try #require(cluster.takeHeld().first).envelope, from: 0, to: 2)
        _ = cluster.takeHeld()
        cluster.members[2].isCutOff = true
        cluster.tell(0, .bulkLinkLost(NodeID(3)))
        cluster.tell(0, .peerUnreachable(NodeID(3)))
        cluster.pass(.seconds(61))
        _ = cluster.takeHeld()
        _ = cluster.takeSaid(0)
        cluster.members[2].isCutOff = false
        cluster.pass(.seconds(1))
        let pieces = exchange(&cluster)
        #expect(pieces.map(\.offset).prefix(2) == [0, 64])
        cluster.pass(.milliseconds(200))
        #expect(cluster.texts(2) == texts)
    }

    @Test func tellsWhoWaitedForWhatItSkipsThatNobodyKnows() throws {
        var cluster = try ReplicaCluster(3) {
            $0.snapshotLogEntries = 3
            $0.keptEntries = 0
        }
        cluster.elect(0)
        cluster.carryOut(["a"], at: 0)
        cluster.members[0].isCutOff = true
        let requester = cluster.propose("b", at: 0)
        cluster.endTurn(0)
        cluster.mail = []
        _ = cluster.takeSaid(0)
        cluster.elect(1)
        cluster.carryOut(["c", "d", "e", "f"], at: 1)
        cluster.members[0].isCutOff = false
        cluster.pass(.milliseconds(400))
        #expect(cluster.texts(0) == ["a", "c", "d", "e", "f"])
        #expect(cluster.takeReplies(0) == [requester: [.unknown]])
    }

    @Test func isForgottenByALeaderThatNoLongerLeads() throws {
        var cluster = try absence()
        let first = try heldPiece(cluster)
        _ = cluster.takeHeld()
        cluster.members[0].isCutOff = true
        cluster.elect(1)
        cluster.members[0].isCutOff = false
        cluster.pass(.milliseconds(100))
        #expect(!cluster.members[0].replica.isLeader)
        _ = cluster.takeSaid(0)
        let result = SnapshotPieceResult(position: first.position, nextOffset: 64, outcome: .goOn)
        cluster.hand(.result(result), from: 2, to: 0)
        #expect(cluster.takeSaid(0).isEmpty)
    }
}
