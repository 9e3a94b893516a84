import Base

/// The changes in accounts that may need a push notification (`AccountNews`), such as friend
/// requests, which this node has recently applied as a follower.
///
/// No group stores which news was sent. So a new leader sends the recent news again, in case the
/// previous leader died before it could.
struct RecentAccountNews: Sendable {
    /// How long news is kept. It must outlast the 2 s for which a leader delays a notification to
    /// see whether the user is using the app, plus the election of the next leader.
    private static let lifetimeMilliseconds: Int64 = 10_000
    /// Older news counts as a replay of the log, and causes no notification. This exceeds the
    /// lifetime, so that news from a leader whose clock is a little behind still notifies.
    private static let replayMilliseconds: Int64 = 30_000
    /// The most news that is kept. Further news replaces the oldest.
    private static let countMaximum = 4_096

    private var all: ArraySlice<(news: AccountNews, group: ReplicaGroupID)> = []

    /// Whether a replica applies the news long after it was made, as at a start.
    static func isReplay(_ news: AccountNews, at now: WallTime) -> Bool {
        news.time.milliseconds <= now.milliseconds &- replayMilliseconds
    }

    private static func isRecent(_ news: AccountNews, at now: WallTime) -> Bool {
        news.time.milliseconds > now.milliseconds &- lifetimeMilliseconds
    }

    mutating func add(_ news: AccountNews, of group: ReplicaGroupID, at now: WallTime) {
        all = all.drop { !Self.isRecent($0.news, at: now) }.suffix(Self.countMaximum - 1)
        all.append((news, group))
    }

    mutating func take(of group: ReplicaGroupID, at now: WallTime) -> [AccountNews] {
        let own = all.filter { $0.group == group }.map(\.news)
        all = all.filter { $0.group != group }[...]
        return own.filter { Self.isRecent($0, at: now) }
    }
}
