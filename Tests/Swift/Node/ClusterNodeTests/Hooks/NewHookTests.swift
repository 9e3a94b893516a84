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

    @Test func `gets a kind of entry that only the leader does not list yet`() throws {
        let address = try #require(HookAddress("http://app"))
        var cluster = try Cluster(3, shards: 1) { settings in
            settings.hooks = [HookSettings(name: "app", address: address, events: ["join"])]
        }
        let (anna, ben) = (try cluster.register("anna"), try cluster.register("ben"))
        let chat = try cluster.createDirect(anna, ben, at: 0)
        let group = cluster.group(of: chat)
        let leader = try #require(cluster.leader(of: group))
        for node in cluster.nodes.indices where node != leader {
            cluster.kill(node)
            cluster.nodes[node].plan.settings.hooks = [
                HookSettings(name: "app", address: address, events: ["join", "message"])
            ]
            try cluster.start(node)
            cluster.pass(.seconds(3))
        }
        cluster.pass(.seconds(5))
        try #require(cluster.leader(of: group) == leader)
        let _: SendReceipt = try cluster.get(
            .postMessage(chat), cluster.draft(1, "first"), by: anna, at: leader)
        cluster.pass(.seconds(3))
        #expect(cluster.hook.texts.isEmpty)
        cluster.kill(leader)
        cluster.pass(.seconds(10))
        #expect(cluster.hook.texts == ["first"])
    }
}
