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
    private var requests = ChatRequests(markInterval: .milliseconds(100), accountsGroup: nil)

    private func mark(
        of user: UInt64, in chat: UInt64 = 1, read: UInt64 = 2, calls: [UInt64] = []
    ) -> CollectedMark {
        CollectedMark(
            Mark(chat: ChatID(chat), user: UserID(user), read: SequenceNumber(read)),
            calls: calls.map { RequestID($0) })
    }

    private func delivery(to user: UInt64, in chat: UInt64 = 1) -> CollectedMark {
        CollectedMark(Mark(chat: ChatID(chat), user: UserID(user), delivered: SequenceNumber(2)))
    }

    private mutating func beginInterval() {
        requests.add(mark(of: 99, in: 99), to: group, at: start)
        _ = commands(after: 0)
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

    @Test mutating func `of all groups wait for the end of the interval`() {
        beginInterval()
        requests.add(mark(of: 1), to: group, at: start + .milliseconds(1))
        requests.add(mark(of: 2, in: 2, calls: [7]), to: otherGroup, at: start + .milliseconds(60))
        #expect(requests.nextDeadline == start + .milliseconds(100))
        let (early, late) = (commands(after: 99), commands(after: 100))
        #expect(early.isEmpty)
        #expect(late == [group: [[mark(of: 1)]], otherGroup: [[mark(of: 2, in: 2, calls: [7])]]])
    }

    @Test mutating func `leave with the first delivery of a chat in their group`() {
        beginInterval()
        requests.add(mark(of: 1), to: group, at: start)
        requests.add(mark(of: 2, in: 2), to: otherGroup, at: start)
        requests.add(delivery(to: 3), to: group, at: start)
        let first = commands(after: 0)
        #expect(first == [group: [[mark(of: 1), delivery(to: 3)]]])
        requests.add(delivery(to: 4), to: group, at: start)
        #expect(requests.nextDeadline == start + .milliseconds(100))
        requests.add(delivery(to: 5, in: 3), to: group, at: start)
        let second = commands(after: 0)
        #expect(second == [group: [[delivery(to: 4), delivery(to: 5, in: 3)]]])
        // The next interval has its own first delivery.
        _ = commands(after: 100)
        requests.add(delivery(to: 6), to: group, at: start + .milliseconds(101))
        #expect(requests.nextDeadline == start + .milliseconds(101))
    }

    @Test mutating func `of a call leave at once when its user hurries them`() {
        beginInterval()
        requests.add(mark(of: 1, calls: [7]), to: group, at: start)
        requests.add(mark(of: 2, in: 2, calls: [8]), to: otherGroup, at: start)
        requests.hurryMarks(of: UserID(1), at: start)
        let hurried = commands(after: 0)
        #expect(hurried == [group: [[mark(of: 1, calls: [7])]]])
        // The call has left, so it cannot hurry the marks of others.
        requests.add(mark(of: 3), to: group, at: start)
        requests.hurryMarks(of: UserID(1), at: start)
        #expect(requests.nextDeadline == start + .milliseconds(100))
    }

    /// One of three nodes in chatbench's `group1000_read`, which may take 45 entries in all.
    @Test mutating func `of 333 members who get and read a message make 15 commands at most`() {
        var (commandsCount, marksCount) = (0, 0)
        for milliseconds in 0...1_700 {
            let now = start + .milliseconds(milliseconds)
            for user in 1...333 {
                if milliseconds == user / 10 {
                    requests.add(delivery(to: UInt64(user)), to: group, at: now)
                }
                if milliseconds == 500 + user * 3 {
                    requests.add(mark(of: UInt64(user)), to: group, at: now)
                }
            }
            for command in commands(after: milliseconds)[group] ?? [] {
                commandsCount += 1
                marksCount += command.count
            }
        }
        #expect(commandsCount <= 15)
        #expect(marksCount == 666)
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
