import Base
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire

/// One row of a chat list, written for a client. It depends only on `source` and `settings`.
struct WrittenRow: Sendable {
    /// A user whose profile the page needs.
    struct Person: Sendable {
        let user: UserID
        /// Whether the user has written a message or sent a chat request.
        let isActor: Bool
    }

    var source: EncodedRow
    /// The user's own settings for the chat.
    let settings: ChatSettings?
    let json: Bytes
    /// The bytes for which the row counts towards the size of a page.
    let weight: Int
    let people: [Person]
    /// The chat's `membersVersion`, if the row `hasLostAcceptance`.
    let acceptedVersion: UInt64?

    init(_ source: EncodedRow, settings: ChatSettings?) throws(DecodeFailure) {
        let row: ChatHead = try source.decoded()
        // A last entry with only a short text is written straight from its stored bytes.
        var plain: PlainEntry? = row.encodedLast?.plain(in: row.chat)
        if plain?.text.count ?? 0 >= EntryFrame.previewScalarsCount { plain = nil }
        let last: ChatEntry? = plain == nil ? row.last : nil
        var head: ConversationHead = ConversationHead(row, last: last)
        if let settings { head.apply(settings, to: row) }
        var writer: JSONWriter = JSONWriter(reserving: 512)
        head.write(into: &writer, plainLast: plain)
        var named: [Person] = Self.people(in: head)
        if let sender: UserID = plain?.from { named.append(Person(user: sender, isActor: true)) }
        var lastBytes: Int = plain?.text.count ?? 0
        if let last { lastBytes = Self.textBytes(of: last) }
        var accepted: UInt64?
        if let settings, row.hasLostAcceptance(settings) { accepted = row.membersVersion }

        self.source = source
        self.settings = settings
        json = writer.take()
        weight = lastBytes + Self.weightBesidesLast(of: row)
        people = named
        acceptedVersion = accepted
    }

    private static func people(in row: ConversationHead) -> [Person] {
        var people: [Person] = row.users.map { Person(user: $0, isActor: false) }
        if let sender: UserID = row.settings.requestedBy {
            people.append(Person(user: sender, isActor: true))
        }
        if let sender: UserID = row.lastMessage?.from {
            people.append(Person(user: sender, isActor: true))
        }
        if case .message(let preview) = row.preview {
            people.append(Person(user: preview.from, isActor: true))
        }
        guard let last: EntryFrame = row.last else { return people }
        people.append(Person(user: last.from, isActor: last.kind == .message))
        // An entry can name many users. Only the first few get a profile, to limit the page's size.
        for user in last.users.prefix(4) { people.append(Person(user: user, isActor: false)) }
        return people
    }

    private static func weightBesidesLast(of row: ChatHead) -> Int {
        // The fixed fields of a row, or of an entry, are estimated at 256 bytes.
        var bytes: Int = 256 + row.title.utf8.count + dataWeight(of: row.details?.settings)
        if let message: ChatEntry = row.details?.lastMessage {
            bytes += 256 + textBytes(of: message)
        }
        if let preview: ChatEntry = row.details?.news?.preview {
            bytes += 256 + textBytes(of: preview)
        }
        return bytes
    }

    /// About what an entry's text adds to a row.
    private static func textBytes(of entry: ChatEntry) -> Int {
        for case .settings(let settings) in entry.details { return dataWeight(of: settings) }
        return min(entry.body?.text.count ?? 0, EntryFrame.wholeBytesMaximum)
    }

    /// The bytes that a chat's `data`, a JSON object from the app's server, counts for: four times
    /// its size. The object can have a JSON value in every two bytes, and the Swift library parses
    /// only `JSONValue.valuesMaximum` values in a page.
    private static func dataWeight(of settings: GroupSettings?) -> Int {
        4 * (settings?.data?.json.count ?? 0)
    }
}
