import AdminWire
import Base
import ChatTypes
import ChatWire
import ClusterNode
import HTTPWire
import Settings
import Testing

/// Anna writes to Ben, whose device 2 has push notifications.
struct HookScene {
    var cluster: Cluster
    let anna: Person
    let ben: Person
    let chat: ChatID
    private var count: UInt64 = 0

    init(
        nodes: Int = 1, shards: Int = 1, hooks: [String] = ["app"],
        push: PushSettings = PushSettings(), isRequest: Bool = false, hasBadges: Bool = true,
        _ events: String...
    ) throws {
        let address = try #require(HookAddress("http://app"))
        cluster = try Cluster(nodes, shards: shards) { settings in
            settings.hooks = hooks.map {
                var hook = HookSettings(name: $0, address: address, events: events)
                hook.hasBadges = hasBadges
                return hook
            }
            settings.push = push
            settings.replica.snapshotLogEntries = 8
        }
        (anna, ben) = (try cluster.register("anna"), try cluster.register("ben"))
        cluster.pass(.seconds(1))
        chat = try cluster.createDirect(anna, ben, at: 0)
        try cluster.perform(
            "PUT /v1/devices/2/push", #"{"provider":"apns","token":"740f"}"#, by: ben)
        if !isRequest { try accept(chat, by: [ben]) }
    }

    /// A request would ring only once.
    mutating func accept(_ chat: ChatID, by members: [Person]) throws {
        for member in members {
            try cluster.perform("POST /v1/chats/\(chat.digits)/accept", "", by: member)
        }
    }

    /// A group of Anna that its members have accepted.
    mutating func group(of members: [Person]) throws -> ChatID {
        let chat = try cluster.createGroup(anna, members, at: 0)
        try accept(chat, by: members)
        return chat
    }

    mutating func write(
        _ texts: String..., to other: ChatID? = nil, mentions: [UserID] = [], thread: UInt64? = nil
    ) throws {
        for text in texts {
            count += 1
            var draft = try MessageDraft(decoding: cluster.draft(count, text))
            draft.mentions = mentions
            if let thread {
                draft.extras = MessageExtras()
                draft.extras?.thread = SequenceNumber(thread)
            }
            let _: SendReceipt = try cluster.get(
                .postMessage(other ?? chat), draft.encoded(), by: anna, at: 0)
        }
    }

    mutating func amend(
        _ seq: UInt64, _ action: Amendment.Action, text: String = "-", in other: ChatID? = nil
    ) throws {
        count += 1
        var draft = try MessageDraft(decoding: cluster.draft(count, text))
        draft.extras = MessageExtras(amendment: Amendment(action, of: SequenceNumber(seq)))
        let _: SendReceipt = try cluster.get(
            .postMessage(other ?? chat), draft.encoded(), by: anna, at: 0)
    }

    /// A new user with one device, whose number is that of the user.
    mutating func person(token: String, provider: String = "apns") throws -> Person {
        count += 1
        let person = try cluster.register("user\(count)")
        let body: JSONValue = ["provider": .text(provider), "token": .text(token)]
        try cluster.perform(
            "PUT /v1/devices/\(person.user.digits)/push", body.encoded().text ?? "", by: person)
        return person
    }

    /// A group of Anna and new users with these tokens.
    mutating func group(tokens: [String], provider: String = "apns") throws -> ChatID {
        let members = try tokens.map { try person(token: $0, provider: provider) }
        return try group(of: members)
    }

    mutating func change(_ part: String, _ body: String) throws {
        try cluster.perform("PUT /v1/chats/\(chat.digits)/\(part)", body, by: ben)
    }

    /// All that the hook has accepted by then.
    mutating func texts(after seconds: Int) -> [String] {
        cluster.pass(.seconds(seconds))
        return cluster.hook.texts
    }

    mutating func problems() throws -> String {
        try NodeStatus.decodeList(cluster.ask(AdminRoutes.nodes(), at: 0).body).flatMap(
            \.problems
        ).joined()
    }
}
