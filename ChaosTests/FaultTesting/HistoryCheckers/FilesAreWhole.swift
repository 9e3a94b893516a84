import Base
import ChatWire

/// A download has exactly the bytes that were uploaded. A file that a message has is there for
/// everybody who can read the message.
public enum FilesAreWhole {
    /// Short, so that files are removed within a run.
    public static let unusedLifetime: Duration = .seconds(6)

    struct File: Sendable {
        /// Empty in a history that was read from its file.
        let content: Bytes
        let chat: ChatID
        /// Some uploads stop half way, and some are never sent.
        let stopsAt: Int
        let isSent: Bool
        var id = ""
        var send: Int?
        /// Its claim cannot have ended before its message was added.
        var wasSentInTime = false
        /// Those who got 404 at the end of the run.
        var refusedUsers: [UserID] = []
    }

    /// - Returns: the number of refused downloads that it judged. The clients compare the others.
    static func check(_ history: History, into violations: inout [Violation]) -> Int {
        var count: Int = 0
        // Only for lookups.
        lazy var readings = Dictionary(grouping: history.finalReadings, by: \.chat)
        for file in history.files where file.wasSentInTime {
            guard let seq = file.send.flatMap({ history.sends[$0].acceptedAt }) else { continue }
            for reading in readings[file.chat] ?? [] where file.refusedUsers.contains(reading.user)
            {
                count += 1
                guard let entry = reading.entries?.first(where: { $0.seq == seq }), !entry.isDeleted
                else { continue }
                if history.mayHaveRetention, entry.isExpired { continue }
                violations.append(
                    Violation(
                        "FilesAreWhole", "\(reading.user) reads \(file.chat):\(seq), not its file"))
            }
        }
        return count
    }
}
