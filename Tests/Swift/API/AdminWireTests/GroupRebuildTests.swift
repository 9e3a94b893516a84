import AdminWire
import Base
import Testing

@Suite struct GroupRebuildTests {
    private static let saved = SavedGroup(
        index: LogIndex(7), stateBytes: 90, runs: [.init(name: "history", bytes: 5)])

    @Test(arguments: [RebuildRequest.Step.begin(nil), .begin(saved), .poll, .finish])
    func `a step is read as it was written`(step: RebuildRequest.Step) throws {
        let request = RebuildRequest(step, of: .max)
        #expect(try RebuildRequest.decode(request.encoded()) == request)
    }

    @Test(arguments: [RebuildProgress.wants("", 3..<9), .working, .ready, .done])
    func `so is an answer`(progress: RebuildProgress) throws {
        #expect(try RebuildProgress.decode(progress.encoded()) == progress)
    }

    @Test func `a step without its backup does not begin an empty group`() {
        let text = #"{"rebuild":"0000000000000001","step":"begin"}"#
        #expect(throws: AdminFailure.self) { try RebuildRequest.decode(Bytes(text)) }
    }

    @Test func `each size has its bounds`() {
        var wrong = [SavedGroup](repeating: Self.saved, count: 5)
        wrong[0].index = .zero
        wrong[1].stateBytes = 0
        wrong[2].stateBytes = SavedGroup.stateBytesMaximum + 1
        wrong[3].runs[0].bytes = 0
        wrong[4].runs = Array(repeating: Self.saved.runs[0], count: SavedGroup.runsMaximum + 1)
        for saved in wrong {
            #expect(throws: AdminFailure.self) { try SavedGroup.decode(saved.encoded()) }
        }
    }

    @Test(arguments: [0, 1, RebuildPiece.bytesMaximum, RebuildPiece.bytesMaximum + 1])
    func `a piece has its bytes as the body`(count: Int) throws {
        let bytes = Bytes([UInt8](repeating: 0xFF, count: count))
        let piece = RebuildPiece(bytes, of: "a&b", at: 12, for: .max)
        let request = AdminRoutes.rebuildPiece(piece).request
        let path = AdminRoutes.rebuildPiece.path
        let parts = try #require(path.parts(of: request.target, body: request.body))
        if (1...RebuildPiece.bytesMaximum).contains(count) {
            #expect(try RebuildPiece(parts: parts) == piece)
        } else {
            #expect(throws: AdminFailure.self) { try RebuildPiece(parts: parts) }
        }
    }
}
