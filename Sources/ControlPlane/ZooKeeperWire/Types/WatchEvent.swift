import Base

/// An event that fires a watch.
public struct WatchEvent: Hashable, Sendable {
    /// The kinds that servers send, with the protocol's numbers.
    public enum Kind: Int32, Hashable, Sendable, CaseIterable {
        case nodeCreated = 1
        case nodeDeleted = 2
        case nodeDataChanged = 3
        /// A child was created or deleted.
        case nodeChildrenChanged = 4
    }

    public var kind: Kind
    public var path: ZnodePath

    public init(_ kind: Kind, at path: ZnodePath) {
        self.kind = kind
        self.path = path
    }
}

/// The mode of a watch that stays until it is removed.
public enum WatchMode: Int32, Hashable, Sendable, CaseIterable {
    case persistent = 0
    /// Covers the znode and all its descendants.
    case persistentRecursive = 1
}

/// The watches on a path to check for or to remove.
public enum WatchSelection: Int32, Hashable, Sendable, CaseIterable {
    case children = 1
    case data = 2
    case any = 3
    case persistent = 4
    case persistentRecursive = 5
}
