import Base

/// No answer has an erased text, and after the purge no data directory has one. Other texts stay.
///
/// The manual makes two exceptions: files that a node has set aside, and the log of a node that
/// restarts within seconds of a purge.
struct ErasedIsGone {
    private static let name = "ErasedIsGone"
    /// After a purge, a node needs this long without any fault to replace its write-ahead log.
    private static let renewal = 10 * Nanoseconds.second

    private let record: RunRecord
    private let erasure: Call

    static func finding(in record: RunRecord) -> Finding? {
        let all = record.history.calls(.erase).filter { $0.outcome == .ok }
            .map { ErasedIsGone(record: record, erasure: $0) }
        guard !all.isEmpty else { return nil }
        let marksCount = all.reduce(0) { $0 + $1.marks("erased").count }
        let excusedCount = all.reduce(0) { $0 + $1.excusedCount }
        var finding = Finding(
            name, count: marksCount,
            lookedAt: "\(marksCount) texts and files of \(all.count) erasures"
                + (excusedCount == 0 ? "" : ", \(excusedCount) left where the manual allows it"),
            all.flatMap(\.violations))
        finding.doubts = all.compactMap { one in
            one.doubt.map { "the erasure of \(one.erasure.key) proves nothing: \($0)" }
        }
        return finding
    }

    private func marks(_ kind: StaticString) -> [String] {
        (erasure.input[kind]?.array ?? []).compactMap(\.string)
    }

    private func searches(_ stage: LossCall.SearchStage) -> [Call] {
        record.history.calls(.search).filter {
            $0.key == erasure.key && $0.input.string == stage.rawValue && $0.outcome == .ok
        }
    }

    private func places(of mark: String, in search: Call) -> [String] {
        (search.output.object?[mark]?.array ?? []).compactMap(\.string)
    }

    // MARK: Violations

    private var violations: [Violation] {
        (searches(.erased) + searches(.purged)).flatMap { search in
            let left = marks("erased").compactMap { mark -> String? in
                let places = places(of: mark, in: search).filter { !isExcused($0, in: search) }
                return places.isEmpty ? nil : "\(mark) is in \(places.joined(separator: ", "))"
            }
            let taken = marks("kept").filter {
                !places(of: $0, in: search).contains(LossCall.answers)
            }.map { "\($0), which nobody has deleted, cannot be read" }
            return [left, taken].filter { !$0.isEmpty }.map { texts in
                var violation = Violation(
                    Self.name, "after the erasure of \(erasure.key), \(texts[0])", in: search)
                violation.operations = texts
                return violation
            }
        }
    }

    private var excusedCount: Int {
        marks("erased").count { mark in
            searches(.purged).contains { search in
                places(of: mark, in: search).contains { isExcused($0, in: search) }
            }
        }
    }

    private func isExcused(_ place: String, in search: Call) -> Bool {
        let words = place.split(separator: "/")
        guard words.count == 2 else { return false }
        if words[1].hasPrefix("left-") || words[1].hasPrefix("damaged-") { return true }
        // A restore makes new files and the erasure is applied again, so count from the restore.
        let restored = record.history.calls(.loss).compactMap(\.completed)
        let since = restored.last { $0 < search.invoked } ?? erasure.invoked
        return Self.isLog(words[1])
            && record.log.ends.contains {
                "\($0.node)" == words[0] && (since..<max(since, search.invoked)).contains($0.at)
                    && !wasCalm(between: since, and: $0.at)
            }
    }

    private static func isLog(_ file: Substring) -> Bool {
        file.hasPrefix("wal-") || file.hasPrefix("spare-")
    }

    /// Whether there was a stretch without faults that was long enough for a node to replace its
    /// log.
    private func wasCalm(between start: WorldTime, and end: WorldTime) -> Bool {
        var calmSince = start
        for fault in record.log.faults where fault.began < end {
            if fault.began >= calmSince.advanced(by: Self.renewal) { return true }
            calmSince = max(calmSince, fault.ended ?? end)
        }
        return end >= calmSince.advanced(by: Self.renewal)
    }

    // MARK: Whether the search works

    private var doubt: String? {
        guard let first = searches(.written).first, !searches(.purged).isEmpty else {
            return "its texts were not searched before and after it"
        }
        func files(_ mark: String, _ search: Call) -> [Substring] {
            places(of: mark, in: search).compactMap { $0.split(separator: "/").dropFirst().first }
        }
        let blind =
            ([first] + searches(.restored)).flatMap { search in
                marks("erased").filter { files($0, search).isEmpty }
            }
            + searches(.purged).flatMap { search in
                marks("kept").filter { files($0, search).isEmpty }
            }
        if let mark = blind.first { return "the search did not find \(mark) where it had to be" }
        let found = marks("erased").flatMap { files($0, first) }
        // Texts that were written for a backup may have left the log long before their erasure.
        let isOld = !searches(.restored).isEmpty
        guard isOld || found.contains(where: Self.isLog) else {
            return "no text was found in a log"
        }
        let isInRun = found.contains { $0.hasPrefix("history-") }
        return isInRun || erasure.input["sealed"] != true ? nil : "no text was found in a run"
    }
}
