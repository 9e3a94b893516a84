import Base
import ClusterNode
import Glibc
import LogStorage
import SystemIO
import Testing
import chatnode

@Suite("An error at the start says what is wrong and what to do")
struct ShellFailureTests {
    private let folder = Folder("/data/n1")

    @Test("when a port is in use")
    func portInUse() throws {
        let failure = SystemCallFailure("bind", code: EADDRINUSE, subject: "127.0.0.1:8081")
        #expect(
            "\(ShellFailure.listener(setting: "clientPort", failure))"
                == "another process listens on 127.0.0.1:8081: stop it, or change clientPort in the"
                + " configuration")
    }

    @Test("when this machine does not have the address")
    func wrongAddress() {
        let failure = SystemCallFailure("bind", code: EADDRNOTAVAIL, subject: "10.9.8.7:8081")
        #expect(
            "\(ShellFailure.listener(setting: "clientPort", failure))"
                == "cannot listen: bind 10.9.8.7:8081: Cannot assign requested address: this"
                + " machine does not have the address, or not yet. Start again when the network is"
                + " up, or check the address in the configuration")
    }

    @Test("when another process has the data directory")
    func locked() {
        #expect(
            "\(ShellFailure.dataDirectoryInUse(folder))"
                == "another process uses the data directory /data/n1: stop it first, or correct"
                + " dataDirectory in the configuration")
    }

    @Test("when the data directory belongs to another node")
    func otherNode() throws {
        let file = try #require(FileName("wal-1"))
        let failure = LogStorageFailure.otherNode(
            file: file, found: NodeID(2), expected: NodeID(1))
        let text = "\(ShellFailure.node(.log(failure), in: folder))"
        #expect(text.hasPrefix("\(failure)"))
        #expect(text.hasSuffix("correct dataDirectory in the configuration, or --node"))
    }
}
