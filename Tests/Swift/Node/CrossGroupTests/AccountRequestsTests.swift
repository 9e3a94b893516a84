import Base
import ClusterRequests
import CrossGroup
import MembershipWire
import Placement
import Replication
import Settings
import Testing

/// One call, and the steps that it has sent.
private struct Scene {
    typealias Requests = AccountRequests<Int>
    static let start = Instant(nanoseconds: 0)

    var accounts: PartitionMap
    private(set) var requests = Requests(timeout: .seconds(10))
    private(set) var sent: [(sending: Requests.Sending, id: AccountStepID)] = []
    private(set) var answers: [ClusterResponse] = []

    init(
        _ request: AccountCall.Request, among accounts: PartitionMap = .firstAccounts
    ) {
        self.accounts = accounts
        requests.begin(request, for: 1, accounts, at: Self.start)
        collect()
    }

    var groups: [ReplicaGroupID] { sent.map(\.sending.place.group) }

    mutating func answer(_ step: Int, with response: ClusterResponse) throws {
        try #require(step < sent.count)
        requests.received(response, for: sent[step].id, accounts, at: Self.start + .seconds(1))
        collect()
    }

    mutating func wait(until time: Duration) {
        requests.timeDidAdvance(to: Self.start + time, accounts)
        collect()
    }

    private mutating func collect() {
        for directive in requests.takeDirectives() {
            switch directive {
            case .send(let sending, let id): sent.append((sending, id))
            case .answer(let response, _): answers.append(response)
            }
        }
    }
}

@Suite("Calls about accounts")
struct AccountRequestsTests {
    private let chat = ChatID(7)
    private var removal: MembershipCommand {
        .removeMember(actor: UserID(1), chat: chat, user: UserID(2))
    }
    private var pending: ClusterResponse {
        .membership(.pending(chat: chat, version: 3, isNew: false))
    }
    private var settled: ClusterResponse {
        .membership(.settled(chat: chat, version: 3, seq: SequenceNumber(9), isNew: false))
    }

    @Test("with one group a call is one request, and needs no timer")
    func oneGroup() throws {
        var scene = Scene(.decide(removal))
        #expect(scene.groups == [GroupNumbers.membership])
        let sending = try #require(scene.sent.first).sending
        #expect(sending.payload == removal.encoded())
        #expect(sending.kind == .decision && sending.repetition == .harmful)
        #expect(scene.requests.nextDeadline == nil)
        try scene.answer(0, with: settled)
        #expect(scene.answers == [settled])
    }

    @Test(
        "the failure of the only step is that of the call",
        arguments: [GatewayFailure.noQuorum, .overloaded, .diskFull, .timeout])
    func failure(_ failure: GatewayFailure) throws {
        var scene = Scene(.decide(removal))
        try scene.answer(0, with: .failed(failure))
        #expect(scene.answers == [.failed(failure)])
    }

    @Test(
        "a query to the only group is answered once",
        arguments: [ClusterResponse.found(.blocks([])), .failed(.overloaded)])
    func lookup(_ response: ClusterResponse) throws {
        var scene = Scene(.lookUp(.privacy(.absencesHidden(among: []))))
        try scene.answer(0, with: response)
        try scene.answer(0, with: response)
        #expect(scene.groups == [GroupNumbers.membership])
        #expect(scene.answers == [response])
    }

    @Test("a command that is too long is not sent")
    func notSent() {
        let members = (1...UInt64(Limits.commandBytesMaximum / 8 + 1)).map { UserID($0) }
        let creation = CreateGroup(actor: UserID(1), title: "a", members: members)
        for accounts in [PartitionMap.firstAccounts, .twoAccountGroups] {
            let long = Scene(.decide(.createGroup(creation)), among: accounts)
            #expect(long.sent.isEmpty && long.answers == [.membership(.refused(.limitReached))])
        }
    }

    @Test("a call that another group may have carried out ends with timeout, once")
    func partly() throws {
        var scene = Scene(.decide(.timeline(.voidTokens)), among: .twoAccountGroups)
        #expect(scene.groups == scene.accounts.membershipGroups)
        try scene.answer(0, with: .failed(.noQuorum))
        try scene.answer(1, with: .membership(.revoked(at: LogIndex(5))))
        #expect(scene.answers == [.failed(.timeout)])
    }

    @Test("a question to all groups goes on to successors, but only within the time limit")
    func successors() throws {
        var scene = Scene(.lookUp(.app(.keys)))
        scene.accounts = .twoAccountGroups
        try scene.answer(0, with: .failed(.groupEnded))
        #expect(Array(scene.groups.dropFirst()) == scene.accounts.membershipGroups)
        #expect(scene.requests.nextDeadline == Scene.start + .seconds(10))
        scene.wait(until: .seconds(10))
        #expect(scene.answers == [.failed(.noQuorum)])
    }

    @Test("an end without successors in the map leads to no new attempt")
    func endWithoutSuccessors() throws {
        var scene = Scene(.lookUp(.app(.keys)))
        try scene.answer(0, with: .failed(.groupEnded))
        #expect(scene.sent.count == 1 && scene.answers == [.failed(.noQuorum)])
    }

    @Test("a change that was pending when its group ended is awaited at the successor")
    func pendingAtEnd() throws {
        var scene = Scene(.decide(removal))
        scene.accounts = .twoAccountGroups
        try scene.answer(0, with: pending)
        #expect(scene.groups.last == scene.accounts.accountsGroup(of: chat))
        #expect(scene.answers.isEmpty && scene.sent.last?.sending.repetition == .harmless)
        var failing = scene
        try scene.answer(1, with: settled)
        #expect(scene.answers == [settled] && scene.requests.nextDeadline == nil)
        try failing.answer(1, with: .failed(.noQuorum))
        #expect(failing.answers == [.failed(.timeout)])
    }
}
