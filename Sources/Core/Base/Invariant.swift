/// Stops the process if `condition` is false, which means that this program has a bug.
///
/// Unlike `precondition`, it keeps its message in release builds. The condition must never depend
/// on bytes from outside.
@inlinable
public func invariant(
    _ condition: @autoclosure () -> Bool, _ message: @autoclosure () -> String,
    file: StaticString = #fileID, line: UInt = #line
) {
    if !condition() { broken(message(), file: file, line: line) }
}

/// Stops the process at a place that no valid state leads to.
@inlinable
public func unreachable(
    _ message: @autoclosure () -> String, file: StaticString = #fileID, line: UInt = #line
) -> Never {
    broken(message(), file: file, line: line)
}

@inline(never)
@usableFromInline
func broken(_ message: String, file: StaticString, line: UInt) -> Never {
    Swift.fatalError("invariant broken: \(message)", file: file, line: line)
}
