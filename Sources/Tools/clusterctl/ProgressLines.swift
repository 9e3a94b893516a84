import Base
import SystemIO

/// Says on standard error how far a long command has come.
final class ProgressLines {
    private static let interval = Duration.seconds(3)

    private var due = SystemClock.instant() + ProgressLines.interval

    var isDue: Bool { SystemClock.instant() >= due }

    func show(_ line: @autoclosure () -> String) {
        guard isDue else { return }
        due = SystemClock.instant() + Self.interval
        StandardError.write("clusterctl: \(line())\n")
    }
}
