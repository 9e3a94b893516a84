import Base
import FaultTesting
import HTTPWire
import SystemIO
import ZooKeeperWire

/// What one bad connection does with the protocol of a node's port.
struct Misbehaviour {
    enum Speech: CaseIterable { case http, admin, webSocket, zooKeeper }

    enum Manner: CaseIterable {
        /// It sends nothing.
        case silent
        /// It stops in the middle of the opening or of a request.
        case half
        /// Random bytes follow the opening.
        case noise
        /// A few bytes of its requests are wrong.
        case mangled
        /// It announces gigabytes.
        case oversized
        /// It sends many requests, and reads no answer.
        case deaf
    }

    /// The text that the requests read. It is so long that the answers to a `deaf` connection
    /// overflow the kernel's buffers.
    static let longText = String(repeating: "€", count: 2_000)
    private static let deafRequestsCount = 1_000
    private static let znode: ZnodePath = "/bad"

    let speech: Speech
    let manner: Manner

    func address(of node: ClusterFiles.Node) -> SocketAddress {
        switch speech {
        case .http, .webSocket: node.clients
        case .admin: node.admins
        case .zooKeeper: node.coordination
        }
    }

    /// All that the connection sends.
    func bytes(as user: ExtraUser, _ random: inout SeededRandom) -> Bytes {
        let (opening, request) = (opening(as: user).array, request(as: user).array)
        switch manner {
        case .silent: return Bytes()
        case .half:
            let whole = opening + request
            return Bytes(Array(whole.prefix(random.within(1...whole.count - 1))))
        case .noise:
            let count = random.within(1...2_000 as ClosedRange<Int>)
            return Bytes(opening + (0..<count).map { _ in UInt8(random.below(256)) })
        case .mangled:
            var requests = request + request + request
            for _ in 0..<3 { requests[random.below(requests.count)] = UInt8(random.below(256)) }
            return Bytes(opening + requests)
        case .oversized: return Bytes(opening + oversizedHead.array)
        case .deaf:
            var writer = ByteWriter()
            writer.writeRaw(opening)
            for _ in 0..<Self.deafRequestsCount { writer.writeRaw(request) }
            return writer.take()
        }
    }

    private func opening(as user: ExtraUser) -> Bytes {
        switch speech {
        case .http, .admin: return Bytes()
        case .webSocket: return user.greeting
        case .zooKeeper:
            var writer = ByteWriter()
            writer.write(connect: ConnectRequest(timeoutMilliseconds: 4_000))
            let creation = CreateRequest(
                path: Self.znode, data: Bytes(Self.longText), mode: .persistent)
            writer.write(request: RequestFrame(.create(creation), xid: Xid(1)))
            return writer.take()
        }
    }

    /// A valid request that only reads.
    private func request(as user: ExtraUser) -> Bytes {
        switch speech {
        case .http:
            return Bytes(
                "GET /v1/chats/\(user.chat.rawValue)/messages HTTP/1.1\r\nHost: chaos\r\n"
                    + "Authorization: Bearer \(user.token.text ?? "")\r\n\r\n")
        case .admin: return "GET /healthz HTTP/1.1\r\nHost: chaos\r\n\r\n"
        case .webSocket:
            let frame = #"{"op":"get","id":1,"chat":"\#(user.chat.rawValue)"}"#
            return WebSocketEncoder.text(Bytes(frame), mask: 0)
        case .zooKeeper:
            var writer = ByteWriter()
            writer.write(
                request: RequestFrame(.getData(ReadRequest(path: Self.znode)), xid: Xid(2)))
            return writer.take()
        }
    }

    private var oversizedHead: Bytes {
        switch speech {
        case .http, .admin:
            "POST /v1/users HTTP/1.1\r\nHost: chaos\r\nContent-Length: 9000000000\r\n\r\n{"
        case .webSocket: [0x81, 0xFF, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 0]
        case .zooKeeper: [0x7F, 0xFF, 0xFF, 0xFF]
        }
    }
}
