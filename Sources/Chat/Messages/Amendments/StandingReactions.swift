internal import Base
internal import ChatTypes

/// The reactions that one message has now. Different spellings of an emoji, with and without a
/// variation selector, count as one reaction.
struct StandingReactions: Hashable, Sendable {
    /// A reader sees at most this many emojis, plus the reader's own.
    private static let shownEmojisMaximum = 20
    /// The most users that are named for one emoji.
    private static let shownUsersMaximum = 10
    /// About 65,000 reactions. The leader reads a flushed message's reactions from a history file
    /// and puts them into the log with the next reaction (`Findings`), so they must fit into a
    /// command.
    private static let bytesMaximum = 256 << 10

    private struct Emoji: Hashable, Sendable {
        /// The emoji as its first user wrote it.
        let spelling: Bytes
        /// The emoji without variation selectors, which is equal for all its spellings.
        let key: Bytes
        /// In the order in which they reacted. Never empty.
        var users: [UserID]

        init(_ spelling: Bytes, users: [UserID]) {
            // The bytes are a slice of a command or a block. Copying them lets that buffer be
            // freed.
            self.spelling = spelling.detached()
            key = self.spelling.withoutVariationSelectors
            self.users = users
        }
    }

    /// In the order in which they were first added to the message.
    private var emojis: [Emoji] = []

    init() {}

    /// Roughly their size in a history file.
    var bytesEstimate: Int { emojis.reduce(0) { $0 + 4 + $1.spelling.count + 4 * $1.users.count } }

    var isFull: Bool { bytesEstimate >= Self.bytesMaximum }

    /// The spelling that the message has of this emoji; `emoji` itself if it has none.
    func spelling(of emoji: Bytes) -> Bytes {
        index(of: emoji).map { emojis[$0].spelling } ?? emoji
    }

    func emojis(of user: UserID) -> [Bytes] {
        emojis.compactMap { $0.users.contains(user) ? $0.spelling : nil }
    }

    mutating func set(_ emoji: Bytes, of user: UserID, isOn: Bool) {
        guard let index = index(of: emoji) else {
            if isOn { emojis.append(Emoji(emoji, users: [user])) }
            return
        }
        if let place = emojis[index].users.lastIndex(of: user) {
            if !isOn { emojis[index].users.remove(at: place) }
        } else if isOn {
            emojis[index].users.append(user)
        }
        if emojis[index].users.isEmpty { emojis.remove(at: index) }
    }

    private func index(of emoji: Bytes) -> Int? {
        let key = emoji.withoutVariationSelectors
        return emojis.firstIndex { $0.key == key }
    }

    // MARK: Showing

    /// The reactions as `reader` sees them. Emojis and their users are in the order in which they
    /// were added, except that the reader comes first among an emoji's users.
    func shown(to reader: UserID) -> [Reaction] {
        let chosen = chosenEmojis()
        return emojis.indices.compactMap { index in
            let users = emojis[index].users
            let isOwn = users.contains(reader)
            guard isOwn || chosen?.contains(index) ?? true else { return nil }
            let others = users.prefix(Self.shownUsersMaximum).filter { $0 != reader }
            return Reaction(
                emoji: emojis[index].spelling, count: UInt64(users.count),
                users: Array(((isOwn ? [reader] : []) + others).prefix(Self.shownUsersMaximum)))
        }
    }

    /// The indexes of the emojis that all readers see; nil if there is room for all.
    ///
    /// Users take turns, so that one user cannot crowd out the others: everybody's most popular
    /// emoji comes before anybody's second.
    private func chosenEmojis() -> Set<Int>? {
        guard emojis.count > Self.shownEmojisMaximum else { return nil }
        let popular = emojis.indices.sorted {
            (emojis[$1].users.count, $0) < (emojis[$0].users.count, $1)
        }
        let top = popular.prefix(Self.shownEmojisMaximum)
        if top.indices.allSatisfy({ isFirstChoice(top[$0], after: top[..<$0]) }) { return Set(top) }
        // Used only for lookups, so its order does not matter.
        var turnsTaken: [UserID: Int] = [:]
        let turns = popular.map { index in
            emojis[index].users.reduce(Int.max) { earliest, user in
                let turn = turnsTaken[user] ?? 0
                turnsTaken[user] = turn + 1
                return min(earliest, turn)
            }
        }
        let order = popular.indices.sorted { (turns[$0], $0) < (turns[$1], $1) }
        return Set(order.prefix(Self.shownEmojisMaximum).map { popular[$0] })
    }

    /// Whether one of the emoji's first users has none of the more popular emojis, so that it gets
    /// a first turn. That usually holds, and costs far less than counting everybody's turns.
    private func isFirstChoice(_ index: Int, after morePopular: ArraySlice<Int>) -> Bool {
        emojis[index].users.prefix(Self.shownUsersMaximum).contains { user in
            !morePopular.contains { emojis[$0].users.contains(user) }
        }
    }
}

extension StandingReactions: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.writeVarint(count: emojis.count)
        for emoji in emojis {
            writer.writeVarint(count: emoji.spelling.count)
            writer.writeRaw(emoji.spelling)
            writer.writeVarint(count: emoji.users.count)
            for user in emoji.users { writer.writeVarint(user.rawValue) }
        }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        for _ in 0..<(try reader.readVarintCount()) {
            let spelling = try reader.readRaw(try reader.readVarintCount())
            var users: [UserID] = []
            for _ in 0..<(try reader.readVarintCount()) {
                users.append(UserID(try reader.readVarint()))
            }
            try reader.expect(
                Amendment.emojiBytes.contains(spelling.count) && !users.isEmpty, "a reaction")
            emojis.append(Emoji(spelling, users: users))
        }
    }
}

extension Bytes {
    /// This UTF-8 text without U+FE0E and U+FE0F, which only choose how an emoji is drawn. It
    /// compares bytes, so no version of Unicode matters.
    var withoutVariationSelectors: Bytes {
        guard withUnsafeBytes({ $0.contains(0xEF) }) else { return self }
        var rest: [UInt8] = []
        for byte in array {
            rest.append(byte)
            // The two selectors are the bytes EF B8 8E and EF B8 8F.
            if byte | 1 == 0x8F, rest.suffix(3).dropLast() == [0xEF, 0xB8] { rest.removeLast(3) }
        }
        return Bytes(rest)
    }
}
