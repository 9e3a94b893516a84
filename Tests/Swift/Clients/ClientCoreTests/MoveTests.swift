import Base
import ChatWire
import ClientCore
import Testing

@Suite("A client leaves a working node only for a home that accepts it")
struct MoveTests {
    private var server = ScriptedServer { settings in
        settings.following = .pushes
        settings.allowsSecondConnection = true
    }

    init() {
        server.open()
        server.send(#"{"op":"goaway","reason":"ring","after_ms":5,"url":"ws://n9:99/v1/socket"}"#)
        server.wait(.milliseconds(5))
        server.reports = []
    }

    @Test mutating func `the old connection ends after the upgrade of the new one`() {
        #expect(server.dialed.last == ServerAddress(host: "n9", port: 99))
        #expect(server.client.isConnected && server.closesCount == 0)
        server.upgrade()
        #expect(server.closesCount == 1)
        #expect(server.reports == [.disconnected(.goneAway(.ring))])
        server.welcome(session: 6)
        #expect(server.client.isConnected && server.dialed.count == 2)
    }

    @Test(arguments: ["refused", "full", "no HTTP", "silent"])
    mutating func `the session stays if the home is`(fault: String) {
        if fault != "refused" { server.connect() }
        switch fault {
        case "refused": server.breakConnection()
        case "full": server.receive("HTTP/1.1 503 Unavailable\r\nContent-Length: 0\r\n\r\n")
        case "no HTTP": server.receive("SSH-2.0-OpenSSH_9.2\r\n\r\n")
        default: server.wait(.seconds(10))
        }
        #expect(server.connection == nil && server.dialed.count == 2)
        #expect(server.client.isConnected && server.reports.isEmpty)
    }
}
