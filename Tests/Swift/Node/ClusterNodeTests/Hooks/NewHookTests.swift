import Base
import ChatTypes
import ChatWire
import ClusterNode
import Settings
import Testing

@Suite("A hook that is added to a running cluster")
struct NewHookTests {
    @Test func `gets a message that has waited for the first leader with the hook`() throws {
        var cluster = try Cluster(3, shards: 1)
        let (anna, ben) = (try cluster.register("anna"), try cluster.register("ben"))
        let chat = try cluster.createDirect(anna, ben, at: 0)
        let group = cluster.group(of: chat)
        let leader = try #require(cluster.leader(of: group))
        let address = try #require(HookAddress("http://app"))
        for node in cluster.nodes.indices where node != leader {
            cluster.kill(node)
            cluster.nodes[node].plan.settings.hooks = [
                HookSettings(name: "app", address: address, events: ["message"])
            ]
            try cluster.start(node)
            cluster.pass(.seconds(3))
        }
        try #require(cluster.leader(of: group) == leader)
        let follower = try cluster.follower(of: group)
        cluster.kill(leader)
        let _: SendReceipt = try cluster.get(
            .postMessage(chat), cluster.draft(1, "first"), by: anna, at: follower)
        cluster.pass(.seconds(3))
        #expect(cluster.hook.texts == ["first"])
    }
}
