import Base

/// What an import does to one chat.
struct ChatReport {
    /// The messages whose times had to be changed. Times in a chat only rise, so a message that is
    /// older than the chat's last entry gets that entry's time.
    struct MovedTimes {
        var count = 0
        /// In milliseconds since 1970: the oldest and the newest original time, and the time that
        /// these messages get.
        var first: Int64 = 0
        var last: Int64 = 0
        var new: Int64 = 0

        mutating func add(_ time: Int64, movedTo newTime: Int64) {
            if count == 0 { first = time }
            (count, last, new) = (count + 1, time, newTime)
        }
    }

    static let columns: [Table.Column] = [
        .init("CHAT", means: "a chat of the export"),
        .init("ID", means: "its id in the cluster"),
        .init("STATE", means: "new, or continued from an earlier import"),
        .init("OWNER", means: "who owns it"),
        .init("MEMBERS", .right, means: "how many it has"),
        .init("NEW MESSAGES", .right, means: "those that it did not have yet"),
    ]

    let name: String
    /// The chat's id in the export, which the cluster stores as its external id.
    let external: String
    /// The chat's id in the cluster; nil for a new chat in a dry run.
    let id: String?
    let isNew: Bool
    let owner: String?
    let membersCount: Int
    let messagesCount: Int
    let moved: MovedTimes

    var row: [String] {
        [
            name, id ?? Table.nothing, isNew ? "new" : "continued", owner ?? Table.nothing,
            membersCount.groupedDigits, messagesCount.groupedDigits,
        ]
    }

    var remark: String? {
        guard moved.count > 0 else { return nil }
        let times = [moved.first, moved.last, moved.new].map { WallTime(milliseconds: $0).iso8601 }
        return "times: \(moved.count.groupedDigits) messages in \(Table.printable(name)), from"
            + " \(times[0]) to \(times[1]), move to \(times[2])"
    }

    var json: JSONValue {
        let times: JSONValue = [
            "count": .integer(Int64(moved.count)), "first": .integer(moved.first),
            "last": .integer(moved.last), "to": .integer(moved.new),
        ]
        let (chat, owner) = (id.map(JSONValue.text), owner.map(JSONValue.text))
        return [
            "name": .text(name), "external": .text(external), "chat": chat ?? .null,
            "new": .bool(isNew), "owner": owner ?? .null, "members": .integer(Int64(membersCount)),
            "messages": .integer(Int64(messagesCount)), "moved": moved.count > 0 ? times : .null,
        ]
    }
}
