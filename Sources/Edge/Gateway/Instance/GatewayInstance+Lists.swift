import Base
import ClientOperations
import ClusterRequests

extension GatewayInstance {
    /// Does the part of a chat list's work that needs the gateway's state, which an operation does
    /// not have. Returns the answer for `asker`.
    mutating func completeList(
        _ list: ListedChats, for asker: PendingOperation
    ) -> ClusterResponse {
        var found: ListedChats = list
        if gaps.recordMissing(in: found, for: sessions) { askForMissed() }
        do throws(DecodeFailure) {
            // The list may show that new messages have brought chats back from the user's archive.
            // Correct the list, and store that in the account. The client's answer does not wait
            // for these commands, and their results are ignored.
            let commands: [ClusterRequest] = try archives.recordReturns(in: &found, at: now)
            for command in commands { ask(command, .unanswered) }
            // A new session only asks whether there are rows.
            if case .operation = asker { found.written = try rowWriter.write(found) }
            return .list(found)
        } catch {
            directives.append(.observe(.rowUndecodable(list.user, error)))
            return .failed(.undecodable)
        }
    }
}
