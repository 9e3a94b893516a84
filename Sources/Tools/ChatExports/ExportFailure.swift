import SystemIO

/// Why another messenger's export is refused. The text names the file, the line and the cause.
public struct ExportFailure: Error, Hashable, CustomStringConvertible {
    public let description: String

    public init(_ description: String) { self.description = description }

    init(_ failure: SystemCallFailure) { description = failure.description }
}

/// A line of a file in an export.
public struct Origin: Hashable, Sendable, CustomStringConvertible {
    var file: String
    /// Counted from 1.
    var line: Int

    public var description: String { "\(file), line \(line)" }

    public func failure(_ cause: String) -> ExportFailure { ExportFailure("\(self): \(cause)") }
}
