import Base
import MessageWire
import Messages
import Testing

@Suite struct EventReaderTests {
    @Test("An event has its own readers, whatever those of the event before are")
    func readers() throws {
        var group = try TestGroup(users: [1, 2, 3])
        _ = try group.post(by: 1)
        let change = try #require(group.changes.last)
        let choices: [[UInt64]] = [[1], [2], [1, 2], [1, 3], [2, 3], [1, 2, 3]]
        var events: [DeliveryEvent] = []
        for users in choices.flatMap({ first in choices.flatMap { [first, $0] } }) {
            let before = events
            var alone: [DeliveryEvent] = []
            group.machine.addEvents(of: change, where: { users.contains($0.rawValue) }, to: &alone)
            group.machine.addEvents(of: change, where: { users.contains($0.rawValue) }, to: &events)
            let event = try #require(alone.first)
            var reader = ByteReader(event.encoded())
            let decoded = try DeliveryEvent(from: &reader, after: before)
            #expect(events.last == event && decoded == event && reader.isAtEnd)
        }
    }
}
