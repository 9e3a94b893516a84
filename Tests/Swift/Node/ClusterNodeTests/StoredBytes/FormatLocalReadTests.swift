import Base
import Raft
import Replication
import Testing

@Suite("Bytes that format 8 adds for reads at followers")
struct FormatLocalReadTests {
    @Test("they are read and written the same")
    func bytes() throws {
        let group = ReplicaGroupID(100)
        let question = RoutedRequest(
            request: RequestID(6), group: group, stream: 7, kind: .readIndex,
            payload: Bytes([8, 0, 0, 0]))
        let answer = ReadIndex(
            leader: RaftMember(node: NodeID(3), replica: ReplicaID(4)), term: Term(5),
            index: FormatValues.index, time: FormatValues.time)
        #expect(try RoutedRequest(group: group, decoding: question.encoded()) == question)
        #expect(try ReadIndex(decoding: answer.encoded()) == answer)
        var recording = FormatRecording()
        recording.add("question", question.encoded())
        recording.add("readIndex", answer.encoded())
        try recording.compare(with: "local-reads.txt", of: .eighth)
    }
}
