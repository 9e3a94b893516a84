import Base
import Coordination
import LogStorage
import Membership
import Messages
import Peering
import Placement
import Raft
import Replication
import Testing
import ZooKeeperWire

@Suite("Bytes that earlier programs wrote")
struct FormatCorpusTests {
    // MARK: Format 1

    private func check<Machine: ReplicatedMachine, Command: ByteCodable & Hashable>(
        _ type: Machine.Type, _ name: String, _ commands: [(String, Command)]
    ) throws {
        let values = try FormatCorpus(.first).values
        var machine = Machine(group: ReplicaGroupID(1))
        var effects: [Machine.Effect] = []
        for (index, (command, sample)) in commands.enumerated() {
            let bytes = try #require(values["\(name).command.\(command)"])
            #expect(try Command(decoding: bytes) == sample, "\(command)")
            #expect(sample.encoded() == bytes, "\(command)")
            let position = AppliedPosition(
                index: LogIndex(UInt64(index) + 1),
                time: WallTime(milliseconds: FormatSamples.time + Int64(index)))
            let reply = machine.apply(bytes, at: position, into: &effects)
            #expect(reply.encoded() == values["\(name).reply.\(command)"], "\(command)")
        }
        let snapshot = try #require(values["\(name).snapshot"])
        #expect(machine.snapshot.encode() == snapshot)
        let restored = try Machine(group: ReplicaGroupID(1), restoring: snapshot)
        #expect(restored.snapshot.encode() == snapshot)
        var digest = ByteWriter()
        digest.write(restored.digest)
        #expect(digest.take() == values["\(name).digest"])
        #expect(machine.digest == restored.digest)
    }

    @Test("commands of accounts and chats decode, do the same, and are written the same")
    func membership() throws {
        try check(MembershipMachine.self, "membership", FormatSamples.accounts)
    }

    @Test("commands of messages decode, do the same, and are written the same")
    func messages() throws {
        try check(MessageMachine.self, "messages", FormatSamples.messages)
    }

    @Test("commands of the coordination tree decode, do the same, and are written the same")
    func coordination() throws {
        try check(CoordinationMachine.self, "coordination", FormatSamples.znodes)
    }

    @Test("messages of Raft and frames decode, and are written the same")
    func peers() throws {
        let values = try FormatCorpus(.first).values
        for (name, sample) in FormatSamples.raft {
            let bytes = try #require(values["raft.\(name)"])
            var reader = ByteReader(bytes)
            #expect(try RaftMessage(from: &reader) == sample)
            var writer = ByteWriter()
            sample.encode(into: &writer)
            #expect(writer.take() == bytes)
        }
        for (name, sample) in FormatSamples.frames {
            let bytes = try #require(values["frame.\(name)"])
            var decoder = PeerFrameDecoder()
            decoder.append(bytes)
            let frame = try decoder.next()
            #expect(frame == sample)
            #expect(sample.encoded() == bytes)
        }
        #expect(values["configuration"] == FormatSamples.configuration.encoded())
        #expect(try PeerHello(decoding: FormatSamples.hello.encoded()) == FormatSamples.hello)
    }

    @Test("a log and a snapshot file open, and are written the same")
    func log() throws {
        var files = try FormatCorpus(.first).log()
        let recovery = try WriteAheadLog.recover(
            from: StoredFiles(files), identity: FormatCorpus.identity,
            settings: FormatCorpus.settings, random: SeededRandom(seed: 1))
        #expect(recovery.damage.isEmpty)
        #expect(recovery.log.format == .first)
        let group = try #require(recovery.groups[ReplicaGroupID(1)])
        #expect(group.replica == ReplicaID(11))
        #expect(group.term == Term(2))
        #expect(group.vote == NodeID(2))
        #expect(group.snapshot?.file == FormatSamples.snapshot.name)
        #expect(group.retained == [FormatSamples.entries[1]])
        #expect(group.entries == [FormatSamples.entries[2]])
        let snapshot = files.removeValue(forKey: FormatSamples.snapshot.name) ?? Bytes()
        #expect(snapshot == FormatSamples.snapshot.encode())
        #expect(
            try SnapshotFile.decode(
                snapshot, file: FormatSamples.snapshot.name, cluster: FormatSamples.cluster)
                == FormatSamples.snapshot)
        #expect(try FormatCorpus.log(of: FormatSamples.records) == files)
    }

    // MARK: Format 2

    private static let rules = RulesEntry(
        MachineRules(revision: 3, shardsCount: 4), time: WallTime(milliseconds: 1_700_000_000_000))
    private static let settings = SettingsTable(revision: 3, limits: MachineLimits())
    private static let rulesEntry = LogEntry(
        index: LogIndex(4), term: Term(2), kind: .rules, payload: rules.encoded())
    private static var registration: NodeRegistration {
        var registration = NodeRegistration(host: "h", zone: "z", incarnation: Incarnation(5))
        registration.formats = .first ... .second
        return registration
    }

    private static var writeUnderQuotas: CoordinationCommand {
        let owner = CoordinationOwner(
            node: NodeID(1), incarnation: Incarnation(2), connection: ConnectionID(3))
        var write = CoordinationWrite(
            .one(.setData(SetDataRequest(path: "/a", data: "b"))),
            by: CoordinationRequester(session: CoordinationSessionID(4), owner: owner, xid: Xid(5)),
            as: [])
        write.obeysQuotas = true
        return .write(write)
    }

    private static let second: [(name: String, bytes: Bytes)] = [
        ("rules", rules.encoded()),
        ("table", FormatTable(.second).encoded()),
        ("settings", settings.encoded()),
        ("registration", registration.encoded()),
        ("write", writeUnderQuotas.encoded()),
    ]

    @Test("what format 2 added is read and written the same")
    func secondFormat() throws {
        let corpus = try FormatCorpus(.second)
        let written = try FormatCorpus.log(
            of: FormatSamples.records + [[.entries(ReplicaGroupID(1), [Self.rulesEntry])]])
        for (name, bytes) in Self.second { #expect(corpus.values[name] == bytes, "\(name)") }
        #expect(try RulesEntry(decoding: try #require(corpus.values["rules"])) == Self.rules)
        #expect(
            try SettingsTable(decoding: try #require(corpus.values["settings"])) == Self.settings)
        #expect(
            try FormatTable(decoding: try #require(corpus.values["table"])) == FormatTable(.second))
        #expect(
            try NodeRegistration(decoding: try #require(corpus.values["registration"]))
                == Self.registration)
        #expect(
            try CoordinationCommand(decoding: try #require(corpus.values["write"]))
                == Self.writeUnderQuotas)
        let files = try corpus.log()
        #expect(files == written)
        let recovery = try WriteAheadLog.recover(
            from: StoredFiles(files), identity: FormatCorpus.identity,
            settings: FormatCorpus.settings, random: SeededRandom(seed: 1))
        #expect(recovery.log.format == .second)
        let entries = try #require(recovery.groups[ReplicaGroupID(1)]).entries
        #expect(entries == [FormatSamples.entries[2], Self.rulesEntry])
    }
}
