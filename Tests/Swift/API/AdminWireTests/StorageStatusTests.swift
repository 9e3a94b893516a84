import AdminWire
import Base
import Testing

@Suite struct StorageStatusTests {
    /// Every count has a value of its own.
    private static var status: StorageStatus {
        var group = StorageStatus.Group(group: ReplicaGroupID(100))
        (group.flushes, group.unwrittenFlushes, group.missingFlushes) = (21, 22, 23)
        (group.runs, group.runBytes, group.openBytes) = (24, 25, 26)
        (group.rowBytes, group.chats, group.mergeDebtBytes) = (27, 28, 29)
        var status = StorageStatus(node: NodeID(2))
        (status.freeBytes, status.totalBytes, status.cacheHits, status.cacheMisses) = (3, 4, 5, 6)
        (status.flushedBytes, status.mergedBytes, status.fetchedBytes) = (7, 8, 9)
        (status.scrubbedBytes, status.scrubBytes, status.scrubsCompleted) = (10, 11, 12)
        (status.damagedCount, status.repairedCount, status.peerReads) = (13, 14, 15)
        status.groups = [group]
        status.events = [.init(time: WallTime(milliseconds: 30), file: "marks", text: "repaired")]
        return status
    }

    @Test("it reads back what it wrote, and takes any damage without a trap")
    func roundTrips() throws {
        try expectRoundTrip(Self.status)
        try expectRoundTrip(StorageStatus(node: NodeID(1)))
    }

    @Test("it is written as tools expect it")
    func text() {
        #expect(
            Self.status.encoded()
                == """
                {"node":2,"free_bytes":3,"total_bytes":4,"cache_hits":5,"cache_misses":6,\
                "sealed_bytes":7,"merged_bytes":8,"fetched_bytes":9,"scrubbed_bytes":10,\
                "scrub_bytes":11,"scrubs_completed":12,"damaged_count":13,"repaired_count":14,\
                "peer_reads":15,"groups":[{"group":100,"seals":21,"unwritten_seals":22,\
                "missing_seals":23,"runs":24,"run_bytes":25,"open_bytes":26,"row_bytes":27,\
                "chats":28,"merge_debt_bytes":29,"unpurged_runs":0,"shared_runs":0,\
                "attachments":0,\
                "attachment_bytes":0,"missing_parts":0}],\
                "events":[{"time":30,"file":"marks","text":"repaired"}]}
                """)
    }
}
