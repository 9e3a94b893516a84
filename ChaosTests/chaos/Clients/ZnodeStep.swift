import Base
import FaultTesting
import ZooKeeperWire

/// One request of a ZooKeeper client, and how the history shows it.
enum ZnodeStep {
    /// A client's place in the queue of the lock: an ephemeral znode named `SESSION-SEQUENCE`.
    struct Ticket {
        let path: ZnodePath
        let sequence: Int64

        /// Nil unless the name ends with the ten digits of a sequential znode.
        init?(named name: Bytes) {
            let digits = name.text?.suffix(10)
            guard let sequence = digits.flatMap({ Int64($0) }) else { return nil }
            path = ZnodeStep.lock.child(named: name)
            self.sequence = sequence
        }

        func belongs(to session: CoordinationSessionID) -> Bool {
            path.name.text?.hasPrefix("\(session)-") == true
        }
    }

    case create(ZnodePath)
    case read(ZnodePath)
    case write(ZnodePath, Int64, ifVersion: Int32?)
    case join
    /// The ticket is nil if the answer to `join` was lost.
    case acquire(Ticket?)
    case readCounter(Ticket?)
    case increment(Ticket, to: Int64)
    case release(Ticket)

    static let root: ZnodePath = "/chaos"
    static let lock: ZnodePath = "/chaos/lock"
    static let counter: ZnodePath = "/chaos/counter"
    static let registers: [ZnodePath] = ["/chaos/a", "/chaos/b", "/chaos/c"]

    var concernsLock: Bool {
        switch self {
        case .create, .read, .write: false
        case .join, .acquire, .readCounter, .increment, .release: true
        }
    }

    func request(in session: CoordinationSessionID) -> ZooKeeperRequest {
        switch self {
        case .create(let path): .create(CreateRequest(path: path, data: "0", mode: .persistent))
        case .read(let path): .getData(ReadRequest(path: path))
        case .write(let path, let value, let version):
            .setData(SetDataRequest(path: path, data: Bytes("\(value)"), version: version ?? -1))
        case .join:
            .create(
                CreateRequest(
                    path: Self.lock.child(named: Bytes("\(session)-")), data: nil,
                    mode: .ephemeralSequential))
        case .acquire: .getChildren(ReadRequest(path: Self.lock))
        case .readCounter: .getData(ReadRequest(path: Self.counter))
        case .increment(let ticket, let count):
            .multi([
                .check(CheckRequest(path: ticket.path)),
                .setData(SetDataRequest(path: Self.counter, data: Bytes("\(count)"))),
            ])
        case .release(let ticket): .delete(DeleteRequest(path: ticket.path))
        }
    }

    /// The step as a call of the history. Nil for `create`, which only prepares the znodes.
    func call(in session: ZooKeeperSession, at now: WorldTime) -> Call? {
        func call(_ kind: CoordinationCall, _ path: ZnodePath, _ input: JSONValue) -> Call {
            var call = Call(
                kind.rawValue, key: path.bytes.text ?? "", input, by: session.name, at: now)
            call.node = session.node
            return call
        }
        func holder(_ ticket: Ticket?, count: Int64? = nil) -> JSONValue {
            var object: JSONObject = ["session": .text("\(session.id)")]
            if let ticket { object.set("sequence", to: .integer(ticket.sequence)) }
            if let count { object.set("count", to: .integer(count)) }
            return .object(object)
        }
        return switch self {
        case .create: nil
        case .read(let path): call(.read, path, .null)
        case .write(let path, let value, nil): call(.write, path, .integer(value))
        case .write(let path, let value, let version?):
            call(.compareAndSet, path, [.integer(Int64(version)), .integer(value)])
        case .join: call(.join, Self.lock, holder(nil))
        case .acquire(let ticket): call(.acquire, Self.lock, holder(ticket))
        case .readCounter(let ticket): call(.readCounter, Self.lock, holder(ticket))
        case .increment(let ticket, let count):
            call(.increment, Self.lock, holder(ticket, count: count))
        case .release(let ticket): call(.release, Self.lock, holder(ticket))
        }
    }
}
