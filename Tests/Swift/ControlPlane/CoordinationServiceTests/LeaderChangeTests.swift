import Base
import CoordinationService
import Testing
import ZooKeeperWire

@Suite("Changes of the leader in format 2")
struct LeaderChangeTests {
    private static var three: Ensemble {
        var ensemble = Ensemble(nodes: 3)
        for node in 0..<3 { ensemble.nodes[node].service.format = .second }
        return ensemble
    }

    private static func create(_ path: ZnodePath) -> ZooKeeperRequest {
        .create(CreateRequest(path: path, data: nil, mode: .persistent))
    }

    @Test("only the lost commands go to the next leader, before all later ones")
    func proposedAgain() throws {
        var ensemble = Self.three
        let client = ensemble.connect(to: 2)
        for path: ZnodePath in ["/a", "/a/b"] { ensemble.send(Self.create(path), from: client) }
        ensemble.commit(1, from: 2)
        ensemble.loseProposals(from: 2, why: .noLeader)
        ensemble.send(Self.create("/a/b/c"), from: client)
        ensemble.elect(1)
        #expect(try ensemble.received(client) == ["ok"])
        ensemble.settleLeader(on: 2)
        #expect(try ensemble.received(client) == ["ok", "ok"])
        ensemble.send(.closeSession, from: client)
        ensemble.loseProposals(from: 2)
        ensemble.elect(0)
        ensemble.settleLeader(on: 2)
        #expect(try ensemble.received(client) == ["ok"])
        #expect(ensemble.log.count == 5)
    }

    @Test("a lost command is not repeated in its term: its connection is closed")
    func sameTerm() {
        var ensemble = Self.three
        let client = ensemble.connect(to: 2)
        ensemble.send(Self.create("/a"), from: client)
        ensemble.loseProposals(from: 2)
        ensemble.settleLeader(on: 2)
        ensemble.advance(by: .seconds(3))
        #expect(ensemble.clients[client].isClosed)
        #expect(ensemble.log.count == 1)
    }

    @Test(
        "transfers give dead sessions one more timeout in all, and end no live one",
        arguments: [300, 1_700, 7_000])
    func deadSessions(milliseconds: Int) throws {
        var ensemble = Self.three
        let clients = (0..<3).map { _ in ensemble.connect(to: 2) }
        // The first is gone, the second is connected but silent, the third pings.
        ensemble.cut(clients[0])
        for elapsed in stride(from: 100, through: 22_000, by: 100) {
            ensemble.advance(by: .milliseconds(100))
            if elapsed < 10_000 { #expect(ensemble.expired.isEmpty) }
            if elapsed.isMultiple(of: 3_000) { ensemble.send(.ping, from: clients[2]) }
            guard elapsed.isMultiple(of: milliseconds), let old = ensemble.leader else { continue }
            ensemble.settle()
            ensemble.elect(1 - old)
            let taken = ensemble.nodes[old].service.takeSilentSessions()
            let silent = try SilentSessions(decoding: try #require(taken).encoded())
            let moment = ensemble.moment
            ensemble.on(1 - old) { $0.service.inherit(silent, at: moment, into: &$1) }
        }
        let dead = clients.prefix(2).map { ensemble.clients[$0].session }
        #expect(ensemble.expired.map(\.session).sorted() == dead)
    }
}
