import Base
import ClusterRequests
import CrossGroup
import MessageWire
import Placement
import Testing

@Suite("The marks that a node collects")
struct MarkRequestsTests {
    private let start = Instant(nanoseconds: 0)
    private let group = ReplicaGroupID(100)
    private let otherGroup = ReplicaGroupID(101)
    private let partitions = PartitionMap.balanced(shardsCount: 2)
    /// Busy groups wait for 10 ms, and others for 2.
    private var requests = ChatRequests(markInterval: .milliseconds(100), accountsGroup: nil)

    init() { requests.markDeferral = .milliseconds(2) }

    private func mark(
        of user: UInt64, in chat: UInt64 = 1, read: UInt64 = 2, calls: [UInt64] = []
    ) -> CollectedMark {
        CollectedMark(
            Mark(chat: ChatID(chat), user: UserID(user), read: SequenceNumber(read)),
            calls: calls.map { RequestID($0) })
    }

    private mutating func takeDirectives() -> (
        commands: [ReplicaGroupID: [[CollectedMark]]], answers: [UInt64: ClusterResponse]
    ) {
        var commands: [ReplicaGroupID: [[CollectedMark]]] = [:]
        var answers: [UInt64: ClusterResponse] = [:]
        for directive in requests.takeDirectives() {
            switch directive {
            case .propose(let marks, let group): commands[group, default: []].append(marks)
            case .answer(let call, let answer): answers[call.rawValue] = answer
            case .lookUp, .query: Issue.record("\(directive) is not about marks")
            }
        }
        return (commands, answers)
    }

    private mutating func commands(after milliseconds: Int) -> [ReplicaGroupID: [[CollectedMark]]] {
        requests.timeDidAdvance(to: start + .milliseconds(milliseconds))
        return takeDirectives().commands
    }

    @Test mutating func `of one reader are merged, and keep all their calls`() {
        for added in [
            mark(of: 1, read: 3, calls: [7]), mark(of: 1, read: 5), mark(of: 1, calls: [8]),
        ] {
            requests.add(added, to: group, at: start)
        }
        #expect(requests.nextDeadline == start)
        let proposed = commands(after: 0)
        #expect(proposed == [group: [[mark(of: 1, read: 5, calls: [7, 8])]]])
        #expect(requests.nextDeadline == nil)
    }

    @Test(arguments: [(UInt64(1), 2), (2, 10), (200, 50), (1_000, 100)])
    mutating func `wait longer the more were proposed before`(count: UInt64, milliseconds: Int) {
        for user in 1...count { requests.add(mark(of: user), to: group, at: start) }
        requests.timeDidAdvance(to: start)
        requests.add(mark(of: 1), to: group, at: start)
        #expect(requests.nextDeadline == start + .milliseconds(milliseconds))
    }

    @Test mutating func `of a busy group do not delay those of another group`() {
        for user: UInt64 in 1...2 { requests.add(mark(of: user), to: group, at: start) }
        _ = commands(after: 0)
        requests.add(mark(of: 3), to: group, at: start)
        requests.add(mark(of: 4), to: otherGroup, at: start)
        let (early, late) = (commands(after: 2), commands(after: 10))
        #expect(early == [otherGroup: [[mark(of: 4)]]])
        #expect(late == [group: [[mark(of: 3)]]])
        // That command had one mark, so the group is no longer busy.
        requests.add(mark(of: 5), to: group, at: start + .milliseconds(10))
        #expect(requests.nextDeadline == start + .milliseconds(12))
    }

    @Test(arguments: [ClusterResponse.message(.marked), .failed(.overloaded), .failed(.groupEnded)])
    mutating func `pass the result of their command to each call`(result: ClusterResponse) {
        let sent = [mark(of: 1, calls: [7, 8]), mark(of: 2), mark(of: 3, calls: [9])]
        requests.proposed(sent, to: partitions.group(of: ChatID(1)), result, partitions, at: start)
        let (commands, answers) = takeDirectives()
        #expect(answers == [7: result, 8: result, 9: result])
        #expect(commands.isEmpty && requests.nextDeadline == nil)
    }

    @Test mutating func `of calls are halved until only a stranger's is refused`() {
        let (stranger, refusal) = (UserID(700), ClusterResponse.message(.refused(.notFound)))
        var waiting = [(1...1_024).map { mark(of: $0, calls: [$0]) } + [mark(of: 2_000)]]
        var (commandsCount, answers) = (0, [UInt64: ClusterResponse]())
        while let sent = waiting.popLast() {
            let result = sent.contains { $0.mark.user == stranger } ? refusal : .message(.marked)
            requests.proposed(sent, to: group, result, partitions, at: start)
            let taken = takeDirectives()
            waiting += taken.commands[group] ?? []
            answers.merge(taken.answers) { first, _ in first }
            commandsCount += 1
        }
        #expect(answers.count == 1_024)
        #expect(answers.filter { $0.value != .message(.marked) } == [700: refusal])
        #expect(commandsCount == 21)
    }

    @Test mutating func `for a group that has ended are divided among its successors`() {
        let marks = (1...40).map { mark(of: 1, in: $0, calls: [$0]) }
        requests.proposed(
            marks, to: ReplicaGroupID(99), .failed(.groupEnded), partitions, at: start)
        let proposed = commands(after: 0)
        let expected = Dictionary(grouping: marks) { partitions.group(of: $0.mark.chat) }
        #expect(expected.count == 2 && proposed == expected.mapValues { [$0] })
    }
}
