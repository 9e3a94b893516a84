public import AdminWire
import Base
public import MembershipWire

extension ReportStatus {
    public init(_ report: Report) {
        self.init(
            report: report.id, time: report.time, from: report.from, user: report.user,
            reason: report.reason)
        (text, closed) = (report.text, report.closed)
        guard let message = report.message else { return }
        do throws(JSONFailure) {
            entry = try JSONValue.parse(message.entry)
        } catch {
            entry = Self.place(of: message)
        }
    }

    /// Stands for a copy that cannot be shown whole.
    private static func place(of message: ReportedMessage) -> JSONValue {
        [
            "chat": .text(message.chat.digits),
            "seq": .integer(Int64(clamping: message.seq.rawValue)), "text": "",
            "more": true,
        ]
    }
}
