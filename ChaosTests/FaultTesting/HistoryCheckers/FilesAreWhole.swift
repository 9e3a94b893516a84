import Base
import ChatWire

/// A download has exactly the bytes that were uploaded. Everybody who can read a message can
/// download its attachment.
public enum FilesAreWhole {
    /// How long the cluster keeps an upload that no message uses. It is short, so that such files
    /// are removed within a run.
    public static let unusedLifetime: Duration = .seconds(6)

    struct File: Sendable {
        /// Empty in a history that was read from its file.
        let content: Bytes
        let chat: ChatID
        /// The offset at which the upload stops. Some uploads stop half way, and some finished ones
        /// are never sent in a message.
        let stopsAt: Int
        let isSent: Bool
        var id = ""
        var send: Int?
        /// Whether the message was acknowledged so quickly that the upload cannot have expired
        /// before it.
        var wasSentInTime = false
        /// The users who got 404 for the file at the end of the run.
        var refusedUsers: [UserID] = []
    }

    /// - Returns: the number of refused downloads that it judged. The clients compare the others.
    static func check(_ history: History, into violations: inout [Violation]) -> Int {
        var count: Int = 0
        // Only for lookups: its order is random.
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
