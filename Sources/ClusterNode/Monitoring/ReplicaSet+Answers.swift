import Base
import Messages

extension ReplicaSet {
    /// The answer of this node's replica of a message group, which may lag behind the leader. Nil
    /// without a replica.
    func messageAnswer(to query: MessageQuery, in group: ReplicaGroupID) -> MessageAnswer? {
        guard let bytes = answer(query.encoded(), of: group) else { return nil }
        do throws(DecodeFailure) {
            return try MessageAnswer(decoding: bytes)
        } catch {
            // Only the state machine of another kind of group writes other bytes.
            return nil
        }
    }
}
