public import AdminWire
import Base
public import MembershipWire

extension ReportStatus {
    /// Converts a stored abuse report to the form that is sent as JSON.
    public init(_ report: Report) {
        self.init(
            report: report.id, time: report.time, from: report.from, user: report.user,
            reason: report.reason)
        (text, closed) = (report.text, report.closed)
        guard let message = report.message else { return }
        do throws(JSONFailure) {
            entry = try JSONValue.parse(message.entry)
        } catch {
            entry = Self.substitute(for: message)
        }
    }

    /// Stands in for the report's copy of a message if that copy cannot be parsed. It has only the
    /// chat and `seq`. `more` says that the text is incomplete.
    private static func substitute(for message: ReportedMessage) -> JSONValue {
        [
            "chat": .text(message.chat.digits),
            "seq": .integer(Int64(clamping: message.seq.rawValue)), "text": "",
            "more": true,
        ]
    }
}
