import Base

/// At the end, each user's devices have heard of every change of the user's own data.
enum UserStreamsAreWhole {
    /// - Returns: the number of users that have data, or have heard of some.
    static func check(_ history: History, into violations: inout [Violation]) -> Int {
        for data in history.ownData where data.heard != data.stored {
            violations.append(
                Violation(
                    "UserStreamsAreWhole",
                    "\(data.user) heard of \(data.heard), but \(data.stored) is stored"))
        }
        return history.ownData.count { !$0.stored.isEmpty || !$0.heard.isEmpty }
    }
}
