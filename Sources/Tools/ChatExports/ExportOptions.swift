public import Base

/// What an export does not say about itself.
public struct ExportOptions {
    /// The order of day, month and year.
    public enum DateOrder: String, CaseIterable, Sendable { case dmy, mdy, ymd }

    /// Nil takes whatever the files are.
    public var service: ExportService?
    /// Of local times, such as `Europe/Berlin`.
    public var zone: String?
    public var dates: DateOrder?
    /// Gets the number of messages that are read so far.
    public var progress: (Int) -> Void = { _ in }
    let now: WallTime

    public init(now: WallTime) { self.now = now }
}
