import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire

/// Reports a user or a message to the moderators. A report of a message stores a copy of it. The
/// answer never has the copy, because it can contain text that the reporter may not read.
///
/// The copy shows the message as the reporter sees it at that moment. If it copied edited or
/// deleted texts, any member could keep these from being purged by reporting them. The exception is
/// a chat request that the reporter has not accepted: see `ReportReading` in `Messages`.
struct CreateReport: Operation {
    static let endpoint = Endpoint(
        "POST /v1/reports", .user, onBehalf: .needs(.write), audit: .never)
    static let contract = Contract(
        "createReport", body: .reportRequest, answers: [200: .reportAnswer, 201: .reportAnswer])
    private let user: UserID
    private let body: ReportRequest

    init(_ request: OperationRequest) throws(ErrorReport) {
        user = request.user
        body = try request.body(ReportRequest.self)
        guard body.subject != .user(user) else {
            throw .invalidField("user", "must be another user")
        }
    }

    func start() -> Step {
        switch body.subject {
        case .user(let other): report(other, nil)
        // The user's settings for the chat say whether it is a chat request.
        case .message(let chat, _): .ask(.lookUp(.settings(of: user, chat)))
        }
    }

    func next(_ answer: ClusterResponse) -> Step? {
        switch (answer, body.subject) {
        case (.found(.settings(let settings)), .message(let chat, let seq)):
            let wanted = WantedReport(
                chat: chat, user: user, seq: seq, isRequest: settings.request != nil)
            return .ask(.query(.reported(wanted), chat: chat))
        case (.page(.reported(let copy)), .message(let chat, _)): return report(copy, in: chat)
        case (.page(.refused(.invalidField)), _):
            return .end(.refused(.invalidField("seq", "must be a message that you can read")))
        case (.membership(.app(.reported(let report, let isNew))), _):
            return .end(.body(status: isNew ? 201 : 200, ReportAnswer(report: report).encoded()))
        default: return nil
        }
    }

    private func report(_ copy: ReportedEntry, in chat: ChatID) -> Step {
        let message = ReportedMessage(
            chat: chat, seq: copy.entry.seq, entry: copy.document(in: chat))
        return report(copy.entry.from, message)
    }

    private func report(_ other: UserID, _ message: ReportedMessage?) -> Step {
        var report = Report(from: user, user: other, reason: body.reason, text: body.text ?? "")
        report.message = message
        return .ask(.decide(.app(.report(report))))
    }
}

extension ReportedEntry {
    /// The entry as clients get it, with the fields that only reports have. `recovered` says that
    /// the content was deleted or has expired, and `earlier_texts` has the texts that edits
    /// replaced.
    fileprivate func document(in chat: ChatID) -> Bytes {
        let pushed = FoundEntry(chat: chat, entry: entry).shortDocument
        guard isRecovered || !earlierTexts.isEmpty else { return pushed }
        var json = JSONWriter()
        json.beginObject()
        if isRecovered { json.member("recovered", true) }
        if !earlierTexts.isEmpty {
            json.key("earlier_texts")
            json.value(.array(earlierTexts.map { .text($0.text ?? "") }))
        }
        json.endObject()
        // Join the two JSON objects into one.
        return Bytes(pushed.array.dropLast() + [UInt8(ascii: ",")] + json.take().array.dropFirst())
    }
}
