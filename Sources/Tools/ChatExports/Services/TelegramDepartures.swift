/// Finds out who has left a chat of Telegram. Telegram's notice of a change of members has the id
/// of the person who acted, but only the names of those who were added or removed, and several
/// people can have one name.
struct TelegramDepartures {
    /// Numbers the events. Each table below holds the number of the last event of its kind.
    private var count = 0
    /// When each person last acted, and last left, by the person's id.
    private var seen: [String: Int] = [:]
    private var left: [String: Int] = [:]
    /// When a person of each name was last added, and last removed.
    private var added: [String: Int] = [:]
    private var removed: [String: Int] = [:]

    mutating func see(_ id: String) { seen[id] = next() }
    mutating func leave(_ id: String) { left[id] = next() }
    mutating func add(name: String) { added[name] = next() }
    mutating func remove(name: String) { removed[name] = next() }

    /// Returns those of `ids`, who all have this name, that have left the chat. A person who may
    /// have been removed counts as gone, because a wrongly kept member could read the whole chat.
    /// `isCertain` is false if the notices leave open which of them have left.
    func gone(of ids: [String], named name: String) -> (ids: [String], isCertain: Bool) {
        let (addition, removal) = (added[name, default: 0], removed[name, default: 0])
        func departure(_ id: String) -> Int { max(left[id, default: 0], removal) }
        let gone = ids.filter { departure($0) > seen[$0, default: 0] }
        let mayBeBack = gone.contains { addition > departure($0) }
        guard ids.count > 1 else { return (mayBeBack ? [] : gone, true) }
        let byNameCount = gone.count { left[$0, default: 0] <= seen[$0, default: 0] }
        return (gone, byNameCount <= 1 && !mayBeBack)
    }

    private mutating func next() -> Int {
        count += 1
        return count
    }
}
