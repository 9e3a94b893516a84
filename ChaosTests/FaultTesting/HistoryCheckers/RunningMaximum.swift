import Base

/// Finds the greatest value among the pairs whose key is below a bound, in logarithmic time.
struct RunningMaximum<Key: Comparable, Value: Comparable> {
    /// Keys and values both ascend.
    private var steps: [(key: Key, value: Value)] = []

    init(_ pairs: [(key: Key, value: Value)]) {
        for pair in pairs.sorted(by: { $0.key < $1.key })
        where steps.last.map({ $0.value < pair.value }) ?? true {
            steps.append(pair)
        }
    }

    subscript(before bound: Key) -> Value? {
        let count = steps.indices.lowerBound { steps[$0].key < bound }
        return count == 0 ? nil : steps[count - 1].value
    }
}

/// One user in one chat.
struct UserInChat: Hashable {
    let user: UserID
    let chat: ChatID

    init(_ user: UserID, in chat: ChatID) {
        self.user = user
        self.chat = chat
    }
}
