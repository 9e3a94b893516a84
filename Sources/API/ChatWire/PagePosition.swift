public import Base
import ChatTypes

/// Which part of a chat's log a page contains. Entries are always in ascending order.
public enum PagePosition: Hashable, Sendable {
    case newest
    /// Exclusive.
    case after(SequenceNumber)
    /// Exclusive.
    case before(SequenceNumber)
    /// Includes this position.
    case around(SequenceNumber)
}

/// Limits of the pages of a chat's log and of the chat list.
public enum Page {
    public static let limitDefault = 50
    /// The most elements on one page. A higher `limit` in a request is reduced to this.
    public static let limitMaximum = 200

    public static func clamped(_ limit: UInt64?) throws(ErrorReport) -> Int {
        guard let limit else { return limitDefault }
        guard limit > 0 else { throw .invalidField("limit", "must be at least 1") }
        return Int(min(limit, UInt64(limitMaximum)))
    }

    /// Reads a request's parameter `only`. With `only=messages`, the page leaves out other entries.
    public static func isOnlyMessages(_ only: Bytes?) throws(ErrorReport) -> Bool {
        guard let only else { return false }
        guard only.equals("messages") else { throw .invalidField("only", "must be messages") }
        return true
    }

    /// Reads a request's parameters `thread`, which selects the replies of one thread, and
    /// `threads`, which leaves out all replies if it is false.
    public static func filter(thread: SequenceNumber?, threads: Bool?) throws(ErrorReport)
        -> ThreadFilter
    {
        guard let thread else { return threads == false ? .withoutReplies : .everything }
        guard threads != false else {
            throw .invalidField("threads", "cannot be false in a thread")
        }
        return .replies(to: thread)
    }

    /// - Throws: `invalid_field` if more than one position is given.
    public static func position(
        after: SequenceNumber?, before: SequenceNumber?, around: SequenceNumber?
    ) throws(ErrorReport) -> PagePosition {
        switch (after, before, around) {
        case (nil, nil, nil): return .newest
        case (let after?, nil, nil): return .after(after)
        case (nil, let before?, nil): return .before(before)
        case (nil, nil, let around?): return .around(around)
        case (_, .some, _): throw .invalidField("before", "cannot be combined with after or at")
        case (_, _, .some): throw .invalidField("at", "cannot be combined with after or before")
        }
    }
}
