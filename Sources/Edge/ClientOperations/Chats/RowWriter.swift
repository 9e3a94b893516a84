public import Base
public import ClusterRequests
import MembershipWire
import MessageWire

/// Writes the rows of chat lists as JSON, and caches them.
///
/// Most chats do not change from one list of a user to the next, but decoding and writing their
/// rows is most of a list's work. A cached row is used only if the message group has sent the same
/// bytes again, and the account has the same settings for the chat. So nothing has to invalidate
/// the cache, and no answer depends on it.
public struct RowWriter: Sendable {
    /// A hash of a user and a chat. A collision only replaces a row.
    private struct Key: RawRepresentable, Sendable {
        let rawValue: UInt64
    }

    private static let pageBytesMaximum: Int = 512 << 10
    /// An estimate of the largest size of one profile in a page.
    private static let profileBytes: Int = 700
    /// The rows of shorter pages are not cached. Most of those come from a `sync`, which has only
    /// rows that have changed.
    private static let keptRowsMinimum: Int = 8
    /// At this size, about 4,000 rows, all are forgotten.
    private static let keptBytesMaximum: Int = 8 << 20

    private var kept: HashTable<Key, WrittenRow> = HashTable()
    /// About the memory that the cache takes.
    public private(set) var keptBytes: Int = 0
    /// How many rows were not found in the cache.
    public private(set) var missesCount: Int = 0

    public init() {}

    /// Writes as many of the list's rows as fit a page, but at least one.
    public mutating func write(_ list: ListedChats) throws(DecodeFailure) -> WrittenRows {
        var page: WrittenRows = WrittenRows()
        var json: JSONWriter = JSONWriter(reserving: 512 * list.heads.count)
        // The value is `WrittenRow.Person.isActor`.
        var people: SortedMap<UserID, Bool> = SortedMap()
        people.reserveCapacity(list.heads.count)
        var bytes: Int = 0
        for source in list.heads {
            let key: Key = Self.key(of: source.chat, for: list.user)
            let row: WrittenRow = try writtenRow(
                source, list.settings[source.chat], key, amongCount: list.heads.count)
            bytes += row.weight
            let isFull: Bool = bytes + people.count * Self.profileBytes > Self.pageBytesMaximum
            if isFull, page.count > 0 { break }
            json.raw(row.json)
            page.count += 1
            for person in row.people where people[person.user] != true {
                people[person.user] = person.isActor
            }
            if let version: UInt64 = row.acceptedVersion {
                page.accepted.append(
                    AnsweredChat(chat: source.chat, user: list.user, membersVersion: version))
            }
        }
        page.json = json.take()
        for (user, isActor) in people {
            if isActor { page.actors.append(user) } else { page.others.append(user) }
        }
        return page
    }

    private static func key(of chat: ChatID, for user: UserID) -> Key {
        Key(rawValue: UInt64(chat.rawValue) ^ (UInt64(user.rawValue) &* 0xD6E8_FEB8_6659_FD93))
    }

    private mutating func writtenRow(
        _ source: EncodedRow, _ settings: ChatSettings?, _ key: Key, amongCount: Int
    ) throws(DecodeFailure) -> WrittenRow {
        if let row: WrittenRow = kept[key], row.source == source, row.settings == settings {
            return row
        }
        missesCount += 1
        if let outdated: WrittenRow = kept.removeValue(forKey: key) {
            keptBytes -= Self.memoryBytes(of: outdated)
        }
        var row: WrittenRow = try WrittenRow(source, settings: settings)
        guard amongCount >= Self.keptRowsMinimum else { return row }
        let bytes: Int = Self.memoryBytes(of: row)
        if keptBytes + bytes > Self.keptBytesMaximum {
            kept.removeAll()
            keptBytes = 0
        }
        row.source.detach()
        kept[key] = row
        keptBytes += bytes
        return row
    }

    /// The buffer of the JSON can be twice as large as its content.
    private static func memoryBytes(of row: WrittenRow) -> Int {
        1_024 + row.source.bytes.count + 2 * row.json.count
    }
}
