import Base
import Glibc
import SystemIO

/// Prints each figure of `chatbench history` with its target as soon as it is known.
final class HistoryTable {
    struct Target {
        let text: String
        /// Nil if the measured figure cannot decide whether the target is met.
        let isMet: Bool?

        static let none = Target("-", isMet: nil)

        init(_ text: String, isMet: Bool?) {
            self.text = text
            self.isMet = isMet
        }
    }

    /// The figures by name, for the output of `--json`.
    var values: [String: Double] = [:]
    /// Whether the table is not printed, because `--json` was given.
    private let isSilent: Bool
    private let start = SystemClock.instant()
    private var hasHead = false

    init(isSilent: Bool) { self.isSilent = isSilent }

    func add(_ figure: String, _ measured: String, _ target: Target = .none) {
        guard !isSilent else { return }
        if !hasHead { print("| figure | measured | target | met |\n| --- | --- | --- | --- |") }
        hasHead = true
        let verdict = target.isMet.map { $0 ? "yes" : "**no**" } ?? "-"
        print("| \(figure) | \(measured) | \(target.text) | \(verdict) |")
        fflush(nil)
    }

    /// Reports progress on standard error.
    func log(_ text: String) {
        let seconds = Int(BenchProgram.seconds(SystemClock.instant() - start))
        StandardError.write("chatbench: \(seconds) s: \(text)\n")
    }

    /// Records p50 and p99 as `name_p50_us` and `name_p99_us`, and returns them as text.
    func percentiles(of latencies: Histogram, named name: String) -> String {
        let (p50, p99) = (latencies.percentile(perMille: 500), latencies.percentile(perMille: 990))
        values["\(name)_p50_us"] = Double(p50)
        values["\(name)_p99_us"] = Double(p99)
        return "p50 \(Figure.microseconds(p50)), p99 \(Figure.microseconds(p99))"
    }
}

extension Figure {
    static func duration(_ duration: Duration) -> String {
        microseconds(LoadRun.microseconds(duration))
    }

    static func mebibytes(_ bytes: Int) -> String { "\((bytes + 1 << 19) >> 20) MiB" }
}
