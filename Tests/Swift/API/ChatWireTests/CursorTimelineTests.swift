import Base
import ChatWire
import Testing

struct CursorTimelineTests {
    private func cursor(in timeline: TimelineID) -> SyncCursor {
        SyncCursor(
            groups: (100..<356).map {
                .init(group: ReplicaGroupID($0), index: LogIndex(1 << 40), timeline: timeline)
            }, stream: 3)
    }

    @Test("a cursor keeps its timelines, and is no longer than one without them")
    func timelines() {
        let (old, new) = (cursor(in: .unnamed), cursor(in: TimelineID(.max)))
        #expect(SyncCursor(decoding: old.encoded()) == old)
        #expect(SyncCursor(decoding: new.encoded()) == new)
        #expect(new.encoded().count <= old.encoded().count)
        #expect(Base64.decode(old.encoded(), as: .urlSafe)?[0] == 1)
    }
}
