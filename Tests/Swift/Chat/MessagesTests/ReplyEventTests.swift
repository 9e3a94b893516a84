import Base
import ChatTypes
import MessageWire
import Messages
import TestSupport
import Testing

@Suite("What the followers of a thread are told after a reply")
struct ReplyEventTests {
    /// A chat whose entry 2 is a message of user 1, which all have read.
    private func begun(in format: ClusterFormat = .eighth) throws -> TestGroup {
        var group = try TestGroup.counting()
        group.rules.version = MachineRules.newestVersion(in: format)
        group.machine.follow(group.rules)
        try group.write(by: 1)
        for user: UInt64 in 1...3 { try group.read(by: user) }
        return group
    }

    /// What one user is told about threads if all commands so far are streamed only now. `left` is
    /// nil in a frame without the chat's counts.
    private func told(
        _ user: UInt64, in group: TestGroup
    ) -> [(member: ThreadUpdate.Member, left: UInt32?)] {
        var events: [DeliveryEvent] = []
        for change in group.changes {
            group.machine.addEvents(of: change, where: { $0 == UserID(user) }, to: &events)
        }
        var found: [(member: ThreadUpdate.Member, left: UInt32?)] = []
        for event in events {
            if case .threadChanged(let update) = event, update.thread != nil {
                for member in update.members { found.append((member, member.left.total)) }
            } else if case .threadChangedEarlier(let update) = event {
                for member in update.members { found.append((member, nil)) }
            }
        }
        return found
    }

    @Test func `a leader that keeps up sends the events of format 7`() throws {
        func updates(in format: ClusterFormat) throws -> [ThreadUpdate] {
            var group = try begun(in: format)
            var updates: [ThreadUpdate] = []
            func collect(_ events: [DeliveryEvent]) {
                for case .threadChanged(let update) in events { updates.append(update) }
            }
            try group.write(by: 2, in: 2)
            collect(group.effects)
            try group.write(by: 3, in: 2, naming: [1])
            collect(group.effects)
            try group.remove(3, by: 2)
            collect(group.effects)
            return updates
        }
        let (before, now) = (try updates(in: .seventh), try updates(in: .eighth))
        #expect(now == before && now.count >= 3)
    }

    @Test func `a reply counts as a visit to all members, but a plain message does not`() throws {
        var group = try begun()
        let before = group.machine.visitsCount
        try group.write(by: 2)
        #expect(group.machine.visitsCount == before)
        try group.write(4, by: 2, in: 2)
        #expect(group.machine.visitsCount == before + 4 * 3)
        // Opening a flushed chat copies or unpacks its members.
        group.flush()
        try group.write(by: 2)
        #expect(group.machine.visitsCount == before + 5 * 3)
    }

    @Test func `a burst of replies is counted once`() throws {
        var group = try begun()
        try group.write(4, by: 2, in: 2)
        let frames = told(1, in: group)
        try #require(frames.count == 1)
        #expect(frames[0].left == 4 && frames[0].member.state.unread == 4)
        #expect(told(3, in: group).isEmpty)
    }

    @Test(arguments: [ClusterFormat.seventh, .eighth])
    func `the chat's counts never include a later message`(format: ClusterFormat) throws {
        var group = try begun(in: format)
        try group.write(by: 2, in: 2)
        try group.write(by: 3)
        let frames = told(1, in: group)
        try #require(frames.count == 1)
        let expected: UInt32? = format == .eighth ? nil : 1
        #expect(frames[0].left == expected && frames[0].member.state.unread == 1)
    }

    @Test func `a later reply that is not relevant does not replace the frame`() throws {
        var group = try begun()
        try group.write(by: 2, in: 2)
        let other = try group.write(by: 3)
        try group.write(by: 2, in: other)
        let frames = told(1, in: group)
        try #require(frames.count == 1)
        #expect(frames[0].left == nil && frames[0].member.state.unread == 1)
    }

    @Test func `read positions do not overtake the marks that follow the reply`() throws {
        var group = try begun()
        try group.write(2, by: 2, in: 2)
        try group.read(through: 3, by: 1, in: .thread(2))
        try group.read(through: 4, by: 1, in: .thread(2))
        try group.read(by: 1, in: .withoutReplies)
        let frames = told(1, in: group)
        let reads: [UInt64] = frames.map { $0.member.read.rawValue }
        let threadReads: [UInt64] = frames.map { $0.member.state.read.rawValue }
        let left: [UInt32?] = frames.map { $0.left }
        #expect(reads == [2, 2, 2] && threadReads == [2, 3, 4])
        #expect(left == [nil, 1, 0])
    }
}
