public import Base
import Coordination
import ZooKeeperWire

/// The ZooKeeper sessions from which the coordination group's leader has heard nothing throughout
/// its term. The leader sends them to the next leader when it transfers the leadership. Without
/// this, each transfer would restart their timeouts, and a dead client could keep its locks for
/// ever.
public struct SilentSessions: Sendable {
    struct Session: Sendable {
        /// The session, and the zxid at which it got its present connection.
        let attached: ExpiringSession
        /// The rest of its timeout; negative once that is over.
        let millisecondsLeft: Int32
    }

    /// The most sessions that are sent, so that they fit into one message. Further sessions get a
    /// whole timeout again.
    static let sessionsMaximum = 100_000

    let term: Term
    let sessions: [Session]
}

extension SilentSessions: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(term.rawValue)
        writer.writeList(sessions) { writer, session in
            writer.write(session.attached)
            writer.write(session.millisecondsLeft)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        term = Term(try reader.read(UInt64.self))
        sessions = try reader.readList { (reader) throws(DecodeFailure) in
            Session(attached: try reader.read(), millisecondsLeft: try reader.read())
        }
    }
}
