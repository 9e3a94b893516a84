internal import Base
internal import MessageWire

/// When the last two authors wrote in the main conversation or in a thread. Chat lists and lists of
/// threads are ordered by this time. If the reader has blocked the newest author, the time of the
/// other author counts, so a blocked user cannot move a chat to the top.
///
/// Two blocked users who write in turn can still move it, though without a count, a preview or a
/// notification. More authors would make every send store more, and enough blocked users could
/// still do the same.
struct Activity: Sendable {
    /// When an author last wrote.
    private struct Message: Sendable {
        let time: WallTime
        let author: UserID
    }

    /// Stands for an unknown author. No user has this id.
    static let nobody = UserID(0)

    private var newest: Message?
    /// The newest message of an author other than that of `newest`.
    private var before: Message?

    init() {}

    var isEmpty: Bool { newest == nil }

    var newestTime: WallTime? { newest?.time }

    var newestAuthor: UserID? { newest?.author }

    /// Whether both recorded messages, as far as they exist, are by these two users.
    func isOnly(by author: UserID, or other: UserID) -> Bool {
        [newest, before].allSatisfy { $0 == nil || $0?.author == author || $0?.author == other }
    }

    /// Does nothing for a message that is older than the newest one.
    mutating func record(at time: WallTime, by author: UserID) {
        guard time >= newest?.time ?? time else { return }
        if newest?.author != author { before = newest }
        newest = Message(time: time, author: author)
    }

    /// The time of the newest message or, if its author is blocked, that of `before`.
    func time(without hidden: HiddenMessages) -> WallTime? {
        guard let newest else { return nil }
        return hidden.isBlocked(newest.author) ? before?.time : newest.time
    }

    /// Writes the times relative to that of the chat's last entry, `end`.
    func pack(at end: ChatPosition, into writer: inout ByteWriter) {
        let messages = [newest, before].compactMap(\.self)
        writer.writeVarint(count: messages.count)
        for message in messages {
            writer.writeVarint(signed: end.time.milliseconds &- message.time.milliseconds)
            writer.writeVarint(message.author.rawValue)
        }
    }

    init(packedIn reader: inout ByteReader, at end: ChatPosition) throws(DecodeFailure) {
        func message() throws(DecodeFailure) -> Message {
            let time = end.time.milliseconds &- (try reader.readSignedVarint())
            return Message(
                time: WallTime(milliseconds: time), author: UserID(try reader.readVarint()))
        }
        let count = try reader.readVarint(upTo: 2)
        if count > 0 { newest = try message() }
        if count > 1 { before = try message() }
    }
}
