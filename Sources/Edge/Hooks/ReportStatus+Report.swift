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

    /// Replaces a copy of a message that cannot be parsed: only its chat and `seq`, with no text.
    private static func place(of message: ReportedMessage) -> JSONValue {
        [
            "chat": .text(message.chat.digits),
            "seq": .integer(Int64(clamping: message.seq.rawValue)), "text": "",
            "more": true,
        ]
    }
}
