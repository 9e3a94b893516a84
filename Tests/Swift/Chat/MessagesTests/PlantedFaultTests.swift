import Base
import ChatTypes
import MessageWire
import Settings
import Testing

@Suite("A planted fault", .enabled(if: PlantedFault.isAvailable))
struct PlantedFaultTests {
    @Test("that lists no later members hides a chat from them until a restore")
    func joinNotListed() throws {
        var group = try TestGroup(users: [1])
        try PlantedFault.plant(.joinNotListed) {
            _ = try group.change(2, .join([ChatMember(user: UserID(2), role: .member)]))
            #expect(try group.list(of: 2, limit: 9).isEmpty)
        }
        #expect(try group.restored().list(of: 2, limit: 9).count == 1)
    }
}
