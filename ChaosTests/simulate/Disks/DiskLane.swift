import FaultTesting
public import LogStorage
import Base

/// The remaining directives of one worker of a node's disk, strictly in order.
public struct DiskLane: Sendable {
    private var waiting = FirstInFirstOut<StorageDirective>()
    /// The running sync, for which the lane waits.
    public private(set) var current: StorageDirective?
    /// No sync ends before this time.
    public var stalledUntil = WorldTime.start

    public init() {}

    public var isBusy: Bool { current != nil }

    public mutating func append(_ directive: StorageDirective) { waiting.append(directive) }

    /// Carries out the directives that take no time, up to the next sync, and appends the completed
    /// tokens in order. `current` is the sync that has begun, if any.
    public mutating func proceed(
        on disk: inout VirtualDisk, completed: inout [StorageToken]
    ) -> DiskLaneFailure? {
        current = nil
        while let directive = waiting.popFirst() {
            switch directive {
            case .complete(let token): completed.append(token)
            case .create, .write, .rename, .remove:
                guard disk.perform(directive) else { return .noSuchFile(directive) }
            case .synchronize, .synchronizeDirectory:
                current = directive
                return nil
            }
        }
        return nil
    }

    /// Completes the running sync.
    public mutating func finishCurrent(on disk: inout VirtualDisk) -> DiskLaneFailure? {
        guard let directive = current else { return nil }
        current = nil
        return disk.perform(directive) ? nil : .noSuchFile(directive)
    }
}

public enum DiskLaneFailure: Hashable, Sendable {
    case noSuchFile(StorageDirective)

    public var description: String {
        switch self {
        case .noSuchFile(let directive): "no such file: \(directive)"
        }
    }
}
