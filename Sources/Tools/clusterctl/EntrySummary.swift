import Base
import Coordination
import MembershipWire
import MessageWire
import Messages
import Placement
import Replication

/// What a log entry is about, without any text of a user.
struct EntrySummary {
    /// How many values of a command are searched for a user and a chat.
    private static let valuesMaximum = 1_000

    /// Such as `post`, `account.logIn` or `configuration`.
    private(set) var kind: String
    /// Only commands have a time.
    private(set) var time: WallTime?
    private(set) var user: UserID?
    private(set) var chat: ChatID?

    init(_ entry: LogEntry, of group: ReplicaGroupID) {
        kind = "\(entry.kind)"
        guard entry.kind == .command else { return }
        do throws(DecodeFailure) {
            let (stamp, bytes) = try CommandEnvelope.unwrap(entry.payload)
            time = stamp
            if group == GroupNumbers.coordination {
                describe(try CoordinationCommand(decoding: bytes))
            } else if GroupNumbers.storesAccounts(group) {
                describe(try MembershipCommand(decoding: bytes))
            } else if let command = try MessageMachine.command(inEntry: bytes) {
                describe(command)
            } else {
                kind = "flush"
            }
        } catch {
            kind = "undecodable"
        }
    }

    /// Takes the kind from the names of the command's cases, and the first user and chat from its
    /// fields. Reflection covers each new command without a further list of them.
    private mutating func describe(_ command: Any) {
        kind = Self.caseName(of: command)
        if let payload = Mirror(reflecting: command).children.first?.value {
            // A command such as `account` has a further enumeration, itself or as a field.
            let fields: [Any] = Mirror(reflecting: payload).children
                .filter { $0.label == "change" || $0.label == "action" }.map { $0.value }
            let inner: Any? = ([payload] + fields).first {
                Mirror(reflecting: $0).displayStyle == .enum
            }
            if let inner { kind += "." + Self.caseName(of: inner) }
        }
        var values: [Any] = [command]
        var next = 0
        while next < values.count {
            let value: Any = values[next]
            next += 1
            user = user ?? value as? UserID
            chat = chat ?? value as? ChatID
            guard !(value is Bytes) else { continue }
            let room: Int = Self.valuesMaximum - values.count
            for child in Mirror(reflecting: value).children.prefix(room) {
                values.append(child.value)
            }
        }
    }

    /// A case without a payload has no child, and prints as its name.
    private static func caseName(of value: Any) -> String {
        Mirror(reflecting: value).children.first?.label ?? "\(value)"
    }
}
