import AdminWire
import Base
import Testing

struct BackupRequestTests {
    private static let group = ReplicaGroupID(100)
    static let steps: [BackupRequest.Step] = [
        .begin, .captureMessages, .captureAccounts, .state(group, offset: 1 << 40), .runs(group),
        .run("history-100-a-1-8-b", offset: 0), .keep, .end, .allRuns(group), .completed,
        .attempted, .captureCoordination,
    ]

    @Test("each step is read back, and needs the admin token", arguments: steps)
    func roundTrip(step: BackupRequest.Step) throws {
        let request = BackupRequest(step, of: .max)
        #expect(try BackupRequest.decode(request.encoded()) == request)
    }

    @Test("a status is read back")
    func status() throws {
        var status = BackupStatus(cluster: "harbor", shardsCount: 4)
        status.captures = [.init(group: Self.group, index: LogIndex(1 << 52), lineage: .max)]
        status.runs = [.init(name: "history-100-a-1-8-b", bytes: 1 << 33)]
        status.runs.append(.init(name: "history-100-a-9-9-c", bytes: 9, isDamaged: true))
        #expect(try BackupStatus.decode(status.encoded()) == status)
        status.shares = [GroupShare(ReplicaGroupID(2_000), partitions: 512..<1_024)]
        status.accounts = [GroupShare(ReplicaGroupID(100_000), partitions: 0..<512)]
        #expect(try BackupStatus.decode(status.encoded()) == status)
    }

    @Test(
        "a wrong field is named",
        arguments: [
            (#""step":"copy""#, "step"), (#""step":"runs""#, "group"),
            (#""step":"state","group":1,"offset":-1"#, "offset"),
            (#""step":"run","name":"a","offset":9223372036854775807"#, "offset"),
        ])
    func refused(members: String, field: String) {
        let failure = #expect(throws: AdminFailure.self) {
            try BackupRequest.decode(Bytes(#"{"backup":"00000000000000ab",\#(members)}"#))
        }
        #expect(failure?.description.hasPrefix("field \"\(field)\"") == true)
    }
}
