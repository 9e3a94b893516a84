import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

@Suite("Credentials after a restore or a recovery")
struct LostRevocationTests {
    /// A group with one user and a bot with two keys, which then begins a timeline.
    private func registry(after cause: Timeline.Cause, in format: ClusterFormat) throws -> Registry
    {
        var registry = try Registry(users: 1)
        registry.rules.version = MachineRules.newestVersion(in: format)
        for secret: UInt8 in 1...2 {
            _ = try registry.apply(
                .app(.createKey(name: "shop", hash: SHA256.hash([secret]), rights: [])))
        }
        registry.rules.timelines.begin(
            Timeline(
                id: TimelineID(2), cause: cause, era: .first, shared: LogIndex(registry.index),
                time: WallTime(milliseconds: registry.now)))
        registry.machine.follow(registry.rules)
        registry.machine = try MembershipMachine(
            group: registry.machine.group, restoring: registry.machine.snapshot.encode())
        return registry
    }

    @Test(
        "only a loss ends them, and older logs replay as they did",
        arguments: [Timeline.Cause.restore, .recovery, .upgrade], [ClusterFormat.seventh, .eighth])
    func ends(cause: Timeline.Cause, format: ClusterFormat) throws {
        let machine: MembershipMachine = try registry(after: cause, in: format).machine
        let isEnded: Bool = cause != .upgrade && format == .eighth
        #expect((machine.tokenEpoch != .first) == isEnded)
        #expect(machine.botsOfSuspendedKeys.count == (isEnded ? 2 : 0))
    }

    @Test("a confirmation covers one key, and lasts through a start")
    func confirmation() throws {
        var restored: Registry = try registry(after: .restore, in: .eighth)
        let unnamed = MembershipCommand.app(.confirmKey(name: "shop", nil))
        #expect(try restored.apply(unnamed) == .refused(.invalidField("key")))
        #expect(try restored.apply(.app(.confirmKey(name: "user1", nil))) == .refused(.notFound))
        _ = try restored.apply(.app(.confirmKey(name: "shop", DeviceID(1))))
        restored.machine.follow(restored.rules)
        #expect(restored.machine.botsOfSuspendedKeys == ["shop"])
        // The only key that is still suspended may be the leaked one.
        #expect(try restored.apply(unnamed) == .refused(.invalidField("key")))
        _ = try restored.apply(.app(.revokeKeys(name: "shop", DeviceID(1))))
        _ = try restored.apply(unnamed)
        #expect(restored.machine.botsOfSuspendedKeys.isEmpty)
    }
}
