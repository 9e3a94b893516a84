public import Base

/// What the operator says about another messenger's export, because its files do not show it.
public struct ExportOptions {
    /// The order of day, month and year.
    public enum DateOrder: String, CaseIterable, Sendable { case dmy, mdy, ymd }

    /// The service that made the export; nil to detect it from the files.
    public var service: ExportService?
    /// The time zone of the export's local times, such as `Europe/Berlin`.
    public var zone: String?
    /// The order in the export's dates; nil to infer it from them.
    public var dates: DateOrder?
    /// Gets the number of messages that are read so far.
    public var progress: (Int) -> Void = { _ in }
    let now: WallTime

    public init(now: WallTime) { self.now = now }
}
