import Base
import ChatTypes

extension ThreadFilter {
    func writeMembers(into json: inout JSONWriter) {
        switch self {
        case .everything: break
        case .withoutReplies: json.member("threads", false)
        case .replies(let first): json.member("thread", first)
        }
    }

    init(_ fields: Fields) throws(ErrorReport) {
        self = try Page.filter(
            thread: try fields.optionalSequence("thread"),
            threads: try fields.optionalFlag("threads"))
    }
}

/// The JSON of the summary that a thread's first message has of its replies.
extension Replies {
    func write(into json: inout JSONWriter) {
        json.beginObject()
        json.member("count", count)
        json.member("last", last)
        json.members("users", ifAny: users)
        state?.writeMembers(into: &json)
        json.endObject()
    }

    init(_ fields: Fields) throws(ErrorReport) {
        self.init(
            count: try fields.number("count"), last: try fields.sequence("last"),
            users: try fields.identifiers("users"))
        // The reader's own state in the thread is optional, and always has `following`.
        if fields.optional("following") != nil { state = try ThreadState(fields) }
    }
}

extension ThreadState {
    func writeMembers(into json: inout JSONWriter) {
        json.member("read", read)
        json.member("unread", unread)
        json.member("mentions", mentions)
        json.member("following", isFollowing)
    }

    init(_ fields: Fields) throws(ErrorReport) {
        self.init(
            read: try fields.sequence("read"), unread: try fields.number("unread"),
            mentions: try fields.number("mentions"), isFollowing: try fields.flag("following"))
    }
}
