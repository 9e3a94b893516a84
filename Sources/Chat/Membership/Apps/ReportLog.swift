internal import Base
internal import ChatTypes
internal import MembershipWire

/// The latest reports, in which users tell the operator about other users or their messages. Hooks
/// send the reports to the operator's servers, so this also records how far each hook has got.
struct ReportLog: Sendable {
    private struct Position: Sendable {
        let hook: Bytes
        /// The last report that the hook's server has accepted.
        let accepted: ReportID
    }

    /// Ascending. The newest one is never removed, so it has the highest id that was given.
    private var reports: [Report] = []
    private var bytes = 0
    /// The position of each hook. The position that moved most recently is the last.
    private var positions: [Position] = []

    init() {}

    var newest: ReportID { reports.last?.id ?? ReportID(0) }

    /// Stores a report. If the user has made the same report within a day, it returns that report
    /// instead.
    ///
    /// - Parameter skipped: a new report gets an id above this number, which skips the ids that a
    ///   recovery or a restore may have lost.
    mutating func add(
        _ report: Report, above skipped: UInt64, at now: WallTime, in format: ClusterFormat
    ) -> MembershipReply {
        if let field = report.refusedField { return .refused(.invalidField(field)) }
        var count = 0
        for index in reports.indices where reports[index].from == report.from {
            let (age, overflows) = now.milliseconds.subtractingReportingOverflow(
                reports[index].time.milliseconds)
            guard !overflows, age < AppBounds.reportMilliseconds else { continue }
            if report.repeats(reports[index], in: format) {
                return .app(.reported(reports[index].id, isNew: false))
            }
            count += 1
        }
        let last = max(newest.rawValue, skipped)
        guard count < AppBounds.userReportsMaximum, last < .max else {
            return .refused(.limitReached)
        }
        var stored = report
        (stored.id, stored.time, stored.closed) = (ReportID(last + 1), now, nil)
        reports.append(stored)
        bytes += stored.bytes
        while reports.count > AppBounds.reportsMaximum || bytes > AppBounds.reportsBytesMaximum {
            bytes -= reports.removeFirst().bytes
        }
        return .app(.reported(stored.id, isNew: true))
    }

    /// A closed report stays in the log, and still reaches hooks. Closing it again keeps the time
    /// of the first closing.
    mutating func close(_ report: ReportID, at now: WallTime) -> MembershipReply {
        let index = reports.indices.lowerBound { reports[$0].id < report }
        guard index < reports.count, reports[index].id == report else { return .refused(.notFound) }
        let wasOpen = reports[index].closed == nil
        if wasOpen { reports[index].closed = now }
        return .app(.reported(report, isNew: wasOpen))
    }

    /// Removes the copies of messages from the reports about a user whose texts are erased. The
    /// reports themselves stay.
    mutating func removeMessages(of user: UserID) {
        for index in reports.indices where reports[index].user == user {
            bytes -= reports[index].message?.entry.count ?? 0
            reports[index].message = nil
        }
    }

    /// Records that the hook's server has accepted all reports up to `report`. Positions only move
    /// forward.
    mutating func move(_ hook: Bytes, through report: ReportID) -> MembershipReply {
        guard hook.count <= AppBounds.hookNameBytesMaximum, report <= newest else {
            return .refused(.invalidField("hook"))
        }
        let accepted = max(report, position(of: hook))
        positions.removeAll { $0.hook == hook }
        if positions.count == AppBounds.hooksMaximum { positions.removeFirst() }
        positions.append(Position(hook: hook.detached(), accepted: accepted))
        return .recorded
    }

    /// The oldest reports that a hook has not accepted.
    func backlog(of hook: Bytes) -> [Report] {
        let accepted = position(of: hook)
        let start = reports.indices.lowerBound { reports[$0].id <= accepted }
        return Self.page(of: reports[start...], limit: AppBounds.pageMaximum)
    }

    /// The newest first.
    func page(before end: ReportID, limit: Int) -> [Report] {
        let count = reports.indices.lowerBound { reports[$0].id < end }
        return Self.page(of: reports[..<count].reversed(), limit: limit)
    }

    private func position(of hook: Bytes) -> ReportID {
        positions.first { $0.hook == hook }?.accepted ?? ReportID(0)
    }

    private static func page(of reports: some Collection<Report>, limit: Int) -> [Report] {
        var page: [Report] = []
        var bytes = 0
        for report in reports.prefix(min(limit, AppBounds.pageMaximum))
        where bytes < AppBounds.reportPageBytes {
            page.append(report)
            bytes += report.bytes
        }
        return page
    }
}

extension ReportLog: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.write(list: reports)
        writer.writeList(positions) { $0.write($1.hook, $1.accepted) }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        reports = try reader.readList()
        bytes = reports.reduce(0) { $0 + $1.bytes }
        positions = try reader.readList { (reader) throws(DecodeFailure) in
            Position(hook: try reader.readCounted().detached(), accepted: try reader.read())
        }
        try reader.expect(zip(reports, reports.dropFirst()).allSatisfy { $0.id < $1.id }, "reports")
        try reader.expect(positions.count <= AppBounds.hooksMaximum, "hooks of reports")
    }
}
