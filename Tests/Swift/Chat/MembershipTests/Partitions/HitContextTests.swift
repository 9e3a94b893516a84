import Base
import ChatTypes
import MembershipWire
import Testing

@Suite("The look-up for the hits of a search")
struct HitContextTests {
    @Test(
        "gives the senders and only the user's own cleared chats, in any number of groups",
        arguments: [0, 1, 3])
    func context(splitsCount: Int) throws {
        var cluster = SplitRegistry()
        for place in 0..<splitsCount { try cluster.split(place) }
        let users = try cluster.register(0..<9).sorted()
        let (user, senders) = (users[0], Array(users[1...]))
        try cluster.decide(.createDirect(actor: user, other: senders[0]))
        try cluster.settle()
        let listed = try cluster.lookUp(.partition(.chats(of: user)))
        guard case .partition(.chats(let chats)) = listed, let chat = chats.first,
            case .profiles(let profiles) = try cluster.lookUp(.people(senders, for: user))
        else {
            Issue.record("the chat or the profiles are missing")
            return
        }
        var change = ChatSettingsChange()
        change.hiddenThrough = SequenceNumber(2)
        try cluster.decide(.account(AccountCommand(user, .setChat(chat, change))))

        let cleared = [ClearedChat(chat: chat, through: SequenceNumber(2))]
        let own = try cluster.lookUp(.privacy(.hitContext(senders: senders, for: user)))
        #expect(profiles.map(\.user) == senders)
        #expect(own == .hitContext(senders: profiles, cleared: cleared))
        let other = try cluster.lookUp(.privacy(.hitContext(senders: [], for: senders[0])))
        #expect(other == .hitContext(senders: [], cleared: []))
    }

    @Test("hides a sender's status only from a user whom the sender blocks", arguments: [0, 1, 3])
    func blocked(splitsCount: Int) throws {
        var cluster = SplitRegistry()
        for place in 0..<splitsCount { try cluster.split(place) }
        let users = try cluster.register(0..<9).sorted()
        let senders = Array(users[2...])
        let status = UserStatus(emoji: "", text: "away", until: nil)
        for sender in senders {
            let edit = AccountCommand(sender, .editProfile(ProfileChange(status: status)))
            try cluster.decide(.account(edit))
            try cluster.decide(.account(AccountCommand(sender, .block(users[0]))))
            try cluster.settle()
        }

        for viewer in users[...1] {
            let answer = try cluster.lookUp(.privacy(.hitContext(senders: senders, for: viewer)))
            guard case .hitContext(let profiles, _) = answer else {
                Issue.record("unexpected answer: \(answer)")
                return
            }
            let expected: UserStatus? = viewer == users[0] ? nil : status
            #expect(profiles.map(\.user) == senders)
            for profile in profiles { #expect(profile.status == expected) }
        }
    }
}
