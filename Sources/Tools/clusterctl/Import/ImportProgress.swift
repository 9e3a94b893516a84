import Base
import SystemIO

/// Says on standard error how far a long import has come.
final class ImportProgress {
    private static let interval = Duration.seconds(3)

    private var due = SystemClock.instant() + ImportProgress.interval

    func show(_ line: @autoclosure () -> String) {
        let now = SystemClock.instant()
        guard now >= due else { return }
        due = now + Self.interval
        StandardError.write("clusterctl: \(line())\n")
    }
}
