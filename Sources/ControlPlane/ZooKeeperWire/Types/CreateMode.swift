/// The flags of a create request: how long the znode exists and how it is named.
///
/// Source: Apache ZooKeeper, CreateMode.
public enum CreateMode: Int32, Hashable, Sendable, CaseIterable {
    case persistent = 0
    case ephemeral = 1
    case persistentSequential = 2
    case ephemeralSequential = 3
    /// Deleted after its last child is deleted.
    case container = 4
    /// Deleted after it has had no children and no change for its time to live.
    case timeToLive = 5
    case timeToLiveSequential = 6

    /// Whether the znode is deleted at the end of the session that created it.
    public var isEphemeral: Bool {
        switch self {
        case .ephemeral, .ephemeralSequential: true
        case .persistent, .persistentSequential, .container, .timeToLive, .timeToLiveSequential:
            false
        }
    }

    /// Whether a sequence number, which its parent counts up, is appended to the znode's name.
    public var isSequential: Bool {
        switch self {
        case .persistentSequential, .ephemeralSequential, .timeToLiveSequential: true
        case .persistent, .ephemeral, .container, .timeToLive: false
        }
    }

    /// Whether the request needs a time to live.
    public var hasTimeToLive: Bool {
        switch self {
        case .timeToLive, .timeToLiveSequential: true
        case .persistent, .ephemeral, .persistentSequential, .ephemeralSequential, .container:
            false
        }
    }
}
