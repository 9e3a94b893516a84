import Base
import ChatWire
import ClusterRequests
import Gateway
import HTTPWire
import MessageWire
import Testing

@Suite("Resuming a session")
struct ResumeTests {
    private let ada = Rig.user(0)
    private var rig = Rig()
    private let first: ConnectionID
    private let session: ClientSessionID

    init() throws {
        first = try rig.session(ada)
        guard case .welcome(let welcome)? = try rig.frames(on: first).first else {
            throw RigFailure.noUpgrade
        }
        session = welcome.session
    }

    private mutating func deliver(_ positions: ClosedRange<UInt64>) {
        for seq in positions {
            rig.deliver(
                .appended(
                    chat: ChatID(1), entry: entry(seq, from: ada, "hi"), readers: [ada],
                    removed: nil))
        }
    }

    private mutating func lose(_ connection: ConnectionID) {
        rig.act { $0.clientClosed(connection, at: $1, into: &$2) }
    }

    /// The numbers of the pushes after `welcome`; nil if a new session begins. Changes nothing.
    private func resumed(after push: Int, by user: UserID? = nil, device: UInt64 = 5) throws
        -> [UInt64]?
    {
        var copy = rig
        let frames = try copy.frames(
            on: try copy.session(user ?? ada, device: device, resume: (session, push)))
        guard case .welcome(let welcome)? = frames.first else { throw RigFailure.noUpgrade }
        #expect(welcome.isResumed == (welcome.session == session))
        return welcome.isResumed ? frames.compactMap(\.push) : nil
    }

    @Test mutating func `brings what was lost and what came meanwhile, for 120 seconds`() throws {
        deliver(1...3)
        lose(first)
        #expect(!rig.gateway.connected.isConnected(ada))
        deliver(4...5)
        rig.pass(.seconds(119))
        #expect(try resumed(after: 1) == [2, 3, 4, 5])
        rig.pass(.seconds(1))
        #expect(try resumed(after: 1) == nil)
    }

    @Test mutating func `reaches back 512 pushes, but not before an acknowledgement`() throws {
        deliver(1...513)
        #expect(try resumed(after: 1) == Array(2...513))
        #expect(try resumed(after: 0) == nil)
        #expect(try resumed(after: 514) == nil)
        rig.text(#"{"op":"ping","push":512}"#, on: first)
        #expect(try resumed(after: 512) == [513])
        #expect(try resumed(after: 511) == nil)
    }

    @Test mutating func `collects 512 pushes without a connection`() throws {
        lose(first)
        deliver(1...512)
        #expect(try resumed(after: 0) == Array(1...512))
        deliver(513...513)
        #expect(try resumed(after: 0) == nil)
    }

    @Test mutating func `is for the same device, and closes its old connection`() throws {
        #expect(try resumed(after: 0, by: Rig.user(1)) == nil)
        #expect(try resumed(after: 0, device: 6) == nil)
        _ = try rig.session(ada, resume: (session, 0))
        #expect(try rig.messages(on: first) == [.close(code: 4004, reason: "")])
        #expect(rig.gateway.counters.sessions == 1)
    }

    @Test mutating func `works for the last eight sessions of a user`() throws {
        lose(first)
        for _ in 0..<7 { lose(try rig.session(ada)) }
        #expect(try resumed(after: 0) == [])
        lose(try rig.session(ada))
        #expect(try resumed(after: 0) == nil)
    }
}
