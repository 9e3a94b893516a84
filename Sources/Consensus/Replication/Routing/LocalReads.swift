public import Base
import Settings

/// The reads that wait for a leader's read index, to be served by this node's own replicas.
///
/// The reads of one group and one iteration of the event loop share a question. A read never joins
/// a question that has left: the leader may have answered it already, and have acknowledged another
/// write before the read began.
public struct LocalReads<Read: Sendable>: Sendable {
    private struct Question: Sendable {
        let group: ReplicaGroupID
        var reads: [Read]
    }

    private var collected: SortedMap<ReplicaGroupID, [Read]> = SortedMap()
    private var questions: SortedMap<RequestID, Question> = SortedMap()
    private var lastQuestion: UInt64 = 0
    private var count: Int = 0

    public init() {}

    /// Whether reads wait for `takeQuestions`.
    public var hasCollected: Bool { !collected.isEmpty }

    /// The router sees only the questions, so its limits do not bound these reads. Further reads
    /// must go to the router themselves, which refuses them under overload.
    public var isFull: Bool { count >= 4_096 }

    public mutating func add(_ read: Read, in group: ReplicaGroupID) {
        count += 1
        if isPlanted(.readJoinsSentQuestion),
            let sent = questions.keys.last(where: { questions[$0]?.group == group })
        {
            questions[sent]?.reads.append(read)
            return
        }
        collected[group, default: []].append(read)
    }

    /// The questions to send now, one for each group with new reads.
    public mutating func takeQuestions() -> [(id: RequestID, group: ReplicaGroupID)] {
        var taken: [(id: RequestID, group: ReplicaGroupID)] = []
        for (group, reads) in collected {
            lastQuestion += 1
            questions[RequestID(lastQuestion)] = Question(group: group, reads: reads)
            taken.append((id: RequestID(lastQuestion), group: group))
        }
        collected.removeAll()
        return taken
    }

    /// The reads of a question that has its result, in their order.
    public mutating func takeReads(of question: RequestID) -> [Read] {
        let reads: [Read] = questions.removeValue(forKey: question)?.reads ?? []
        count -= reads.count
        return reads
    }
}
