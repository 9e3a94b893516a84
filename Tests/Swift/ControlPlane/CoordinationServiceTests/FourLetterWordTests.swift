import Coordination
import CoordinationService
import Settings
import Testing
import Base
import ZooKeeperWire

@Suite("Four-letter words")
struct FourLetterWordTests {
    @Test(
        "a four-letter word is answered, and the connection closed",
        arguments: [
            ("ruok", "imok"), ("ruok\n", "imok"), ("isro", "rw"),
            ("crst", "Connection stats reset.\n"), ("srst", "Server stats reset.\n"),
            ("wchs", "0 connections watching 0 paths\nTotal watches:0\n"),
            ("dirs", ""),
        ])
    func short(word: String, text: String) {
        var ensemble = Ensemble(settings: .permissive)
        #expect(ensemble.ask(Bytes(word)) == text)
    }

    @Test("an unknown word is an invalid frame length")
    func unknown() {
        var ensemble = Ensemble(settings: .permissive)
        #expect(ensemble.ask("abcd") == "")
    }

    @Test("settings can forbid words")
    func forbidden() {
        var settings = CoordinationServiceSettings()
        settings.wordsAllowed = ["ruok"]
        var ensemble = Ensemble(settings: settings)
        #expect(ensemble.ask("ruok") == "imok")
        #expect(
            ensemble.ask("stat") == "stat is not executed because it is not in the whitelist.\n")
    }

    @Test("srvr has the format that go-zk reads")
    func srvr() throws {
        var ensemble = Ensemble(nodes: 2)
        _ = ensemble.connect()
        let text = ensemble.ask("srvr")
        let pattern =
            #/
            ^Zookeeper\ version:\ ([A-Za-z0-9.-]+),
            \ built\ on\ (\d\d/\d\d/\d\d\d\d\ \d\d:\d\d\ [A-Z]+)\n
            Latency\ min/avg/max:\ (\d+)/([0-9.]+)/(\d+)\n
            Received:\ \d+\nSent:\ \d+\nConnections:\ \d+\nOutstanding:\ \d+\n
            Zxid:\ 0x[0-9a-f]+\nMode:\ leader\nNode\ count:\ \d+\n
            Proposal\ sizes\ last/min/max:\ -?\d+/-?\d+/-?\d+\n$
            /#
        #expect(try pattern.wholeMatch(in: text) != nil, "\(text)")
        #expect(ensemble.ask("srvr", node: 1).contains("\nMode: follower\nNode count: 4\n"))
    }

    @Test("envi shows the version as kazoo reads it")
    func envi() throws {
        var ensemble = Ensemble(settings: .permissive)
        let text = ensemble.ask("envi")
        #expect(text.hasPrefix("Environment:\nzookeeper.version=3.8.0-rookery\n"))
        #expect(text.hasSuffix("host.name=here\n"))
    }

    @Test("each line of mntr has a key and a value")
    func mntr() throws {
        var ensemble = Ensemble(settings: .permissive)
        let client = ensemble.connect()
        _ = try ensemble.create("/e", .ephemeral, from: client)
        _ = try ensemble.call(.exists(ReadRequest(path: "/e", setsWatch: true)), from: client)
        let lines = ensemble.ask("mntr").split(separator: "\n")
        #expect(lines.allSatisfy { $0.hasPrefix("zk_") && $0.split(separator: "\t").count == 2 })
        for line in [
            "zk_server_state\tleader", "zk_znode_count\t5", "zk_watch_count\t1",
            "zk_ephemerals_count\t1", "zk_global_sessions\t1", "zk_num_alive_connections\t2",
            "zk_packets_received\t2", "zk_packets_sent\t3", "zk_outstanding_requests\t0",
        ] { #expect(lines.contains { $0 == line }, "\(line)") }
    }

    @Test("cons, stat and dump list connections and sessions")
    func lists() throws {
        var ensemble = Ensemble(settings: .permissive)
        let client = ensemble.connect()
        _ = try ensemble.create("/e", .ephemeral, from: client)
        let session = ensemble.clients[client].session
        let cons = ensemble.ask("cons")
        #expect(
            cons.hasPrefix(" /127.0.0.1:5000[1](queued=0,recved=1,sent=2,sid=\(session),lop=CREA"))
        #expect(cons.contains(",to=10000,lcxid=0x1,lzxid=0x2,"))
        let stat = ensemble.ask("stat")
        #expect(stat.contains("Clients:\n /127.0.0.1:5000[1](queued=0,recved=1,sent=2)\n"))
        #expect(stat.contains("\n\nLatency min/avg/max: "))
        let dump = ensemble.ask("dump")
        #expect(dump.contains("Sessions with Ephemerals (1):\n\(session):\n\t/e\n"))
        #expect(dump.hasPrefix("SessionTracker dump:\n"))
    }

    @Test("wchc and wchp list watches by session and by path")
    func watches() throws {
        var ensemble = Ensemble(settings: .permissive)
        let client = ensemble.connect()
        for path: ZnodePath in ["/b", "/a"] {
            _ = try ensemble.call(.exists(ReadRequest(path: path, setsWatch: true)), from: client)
        }
        let session = ensemble.clients[client].session
        #expect(ensemble.ask("wchs") == "1 connections watching 2 paths\nTotal watches:2\n")
        #expect(ensemble.ask("wchc") == "\(session)\n\t/a\n\t/b\n\n")
        #expect(ensemble.ask("wchp") == "/a\n\t\(session)\n/b\n\t\(session)\n\n")
    }

    @Test("conf shows the settings")
    func conf() {
        var ensemble = Ensemble(settings: .permissive)
        let text = ensemble.ask("conf")
        for line in [
            "clientPort=2181", "tickTime=2000", "minSessionTimeout=4000", "maxSessionTimeout=40000",
            "serverId=1", "membership: ", "server.1=here:2888:3888:participant;0.0.0.0:2181",
        ] { #expect(text.split(separator: "\n").contains { $0 == line }, "\(line)") }
    }

    @Test("by default no word shows sessions or paths, or resets statistics")
    func defaults() {
        var ensemble = Ensemble()
        let all = FourLetterWord.allCases.map(\.text)
        #expect(Set(all) == CoordinationServiceSettings.words)
        let refused = all.filter { ensemble.ask(Bytes($0)).contains("is not executed") }
        #expect(refused == ["cons", "crst", "dump", "srst", "wchc", "wchp"])
    }

    @Test("mntr, dirs and conf show descriptors, sizes and the directory")
    func files() {
        var ensemble = Ensemble(nodes: 2)
        #expect(ensemble.ask("dirs", node: 1) == "datadir_size: 500\nlogdir_size: 4096\n")
        let descriptors = "zk_open_file_descriptor_count\t23\nzk_max_file_descriptor_count\t1024\n"
        #expect(ensemble.ask("mntr", node: 1).contains(descriptors))
        let folders = "dataDir=/data\ndataDirSize=500\ndataLogDir=/data\ndataLogSize=4096\n"
        #expect(ensemble.ask("conf", node: 1).contains(folders))
    }

    @Test("lines without a true value are left out")
    func unknownValues() {
        var ensemble = Ensemble()
        let text = ensemble.ask("conf") + ensemble.ask("mntr") + ensemble.ask("envi")
        for name in ["dataDir", "initLimit", "election", "file_descriptor", "syncs", "built"] {
            #expect(!text.contains(name), "\(name)")
        }
    }
}
