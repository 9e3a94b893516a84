import Base
import ChatTypes
import SystemIO

/// The people, chats and entries of another messenger's export, in one form for all services. The
/// service's *reader*, which parses its export, fills it. An *external* id is the id of a person or
/// a chat in that messenger. The service `lines` is Rookery's own format of JSON lines.
///
/// A public thread of Discord is first a chat with a `parent`, also in JSON lines. `joinThreads`
/// moves it into its channel later, because only the cluster knows whether an earlier release has
/// imported it as a chat.
public final class OldHistory {
    /// The valid times, in milliseconds since 1970. Smaller times lie before 1973, and are more
    /// likely seconds.
    static let times: Range<Int64> = 100_000_000_000..<1 << 48
    private static let messageFilesMaximum = 16
    /// The longest title or description of a chat.
    private static let textBytesMaximum = 1_024

    public let files: ExportFiles
    public let service: ExportService
    public private(set) var people: [Person] = []
    public internal(set) var chats: [OldChat] = []
    /// The counts for the import's report: what was read, changed and left out.
    public internal(set) var tally = Tally()
    /// What the operator should check, each with its place in the export.
    public private(set) var warnings: [String] = []
    /// The keys (`OldEntry.key`) of the messages that bots posted under the first name that they
    /// have in this export. A message under any other name is *signed*: that name goes before its
    /// text.
    public private(set) var unsignedBotMessages: Set<UInt64> = []
    let options: ExportOptions
    /// The temporary file that holds the entries.
    let spool: EntrySpool
    /// Indexes into `people` and `chats`, by external id.
    private var personIndexes: [String: Int] = [:]
    private var chatIndexes: [String: Int] = [:]
    /// The files that a reader has read, or that are attached to a message.
    var usedPaths: Set<String> = []

    /// Reads the whole export.
    public init(_ files: ExportFiles, _ options: ExportOptions) throws(ExportFailure) {
        (self.files, self.options, spool) = (files, options, try EntrySpool())
        let (service, paths, unreadable) = try ExportService.recognize(
            files, expecting: options.service)
        self.service = service
        try service.read(paths, into: self)
        usedPaths.formUnion(paths)
        for path in unreadable where !usedPaths.contains(path) {
            warnings.append("\(files.name)/\(path) is left out, because it \(TextFile.zeroBytes)")
        }
        try settle()
        leaveOutInvalidAddresses()
        warnOfUnreadableChats()
        guard !people.isEmpty else {
            throw ExportFailure("\(files.name) has no people or messages")
        }
    }

    public func person(_ external: String) -> Person? { personIndexes[external].map { people[$0] } }

    /// - Parameter number: the entry's index in the chat, where 0 is the oldest.
    public func entry(_ number: Int, of chat: OldChat) throws(ExportFailure) -> OldEntry {
        try spool.entry(at: chat.places[number])
    }

    /// Removes invalid e-mail addresses, which the cluster would refuse.
    private func leaveOutInvalidAddresses() {
        for (place, person) in people.enumerated() {
            guard let text = person.email, !text.isEmpty, EmailAddress(text) == nil else {
                continue
            }
            people[place].email = nil
            let fault =
                EmailAddress.hasControlCharacter(text) ? "has a control character" : "is not valid"
            warnings.append(
                "\(person.origin): the e-mail address of \(person.external) \(fault), and is left"
                    + " out")
        }
    }

    private func warnOfUnreadableChats() {
        for chat in chats
        where chat.parent == nil && !chat.members.contains(where: { person($0)?.isActive == true })
        {
            warn(
                "no person can read \(chat.title ?? chat.external), because its members are bots"
                    + " or deactivated", at: chat.origin)
        }
    }

    // MARK: For the services' readers

    func warn(_ text: String, at origin: Origin) {
        warnings.append("\(origin): \(text.asShownName)")
    }

    /// Adds a person. If the person is known, the first description stays, unless it had only the
    /// id.
    func add(_ person: Person) {
        guard let place = personIndexes[person.external] else {
            personIndexes[person.external] = people.count
            return people.append(person)
        }
        let known = people[place]
        if known == Person(external: known.external, origin: known.origin) {
            people[place] = person
        }
    }

    /// Adds a chat, and returns its index in `chats`. A chat that comes in several files is merged.
    func add(_ chat: OldChat) -> Int {
        guard let place = chatIndexes[chat.external] else {
            chatIndexes[chat.external] = chats.count
            chats.append(chat)
            return chats.count - 1
        }
        chats[place].places += chat.places
        chats[place].members = OrderedIDs(chats[place].members + chat.members).ids
        chats[place].former += chat.former
        chats[place].deletedStarts.merge(chat.deletedStarts) { first, _ in first }
        for author in chat.authors.ids { chats[place].authors.insert(author) }
        return place
    }

    /// The chat's index in `chats`.
    func placeOfChat(_ external: String) -> Int? { chatIndexes[external] }

    /// Adds an entry. A message with too many files is divided into several messages.
    func add(_ entry: OldEntry, to chat: inout OldChat) throws(ExportFailure) {
        guard Self.times.contains(entry.time) else {
            throw entry.origin.failure("the time of this message lies before 1973, or far ahead")
        }
        var (part, rest) = (entry, entry.files[...])
        repeat {
            part.files = Array(rest.prefix(Self.messageFilesMaximum))
            rest = rest.dropFirst(Self.messageFilesMaximum)
            chat.places.append(OldChat.Place(time: entry.time, offset: try spool.add(part)))
            tally[entry.kind.item].read += 1
            guard !rest.isEmpty else { break }
            (part.source, part.text) = ("\(entry.source)/files/\(rest.startIndex)".fittingID, "")
            tally.note("messages are added, for the files of messages with more than 16")
        } while true
        chat.authors.insert(entry.from)
        tally[.files].read += entry.files.count
        if entry.kind == .message { options.progress(tally[.messages].read) }
    }

    /// Adds a message unless it has neither a text nor a file. Returns whether it was added.
    ///
    /// - Parameter name: the name under which the message was posted. A bot that relays another
    ///   service posts for many people with one id, so a name that is not the author's goes before
    ///   the text.
    /// - Parameter unknownKind: what the export calls content that the reader does not know.
    func add(
        message: OldEntry, to chat: inout OldChat, postedAs name: String? = nil,
        unknownKind: @autoclosure () -> String? = nil
    ) throws(ExportFailure) -> Bool {
        guard !message.text.isEmpty || !message.files.isEmpty else {
            if let kind = unknownKind() {
                tally.skip(.messages, Tally.unknownKind, naming: kind)
            } else {
                tally.skip(.messages, "the export has neither a text nor a file of them")
            }
            return false
        }
        var message = message
        if let name, case let author = person(message.from),
            name != author?.displayName ?? author?.name
        {
            message.sign(as: name)
            tally.note(Tally.signed)
        } else if name != nil, person(message.from)?.isBot == true {
            unsignedBotMessages.insert(OldEntry.key(of: message.source))
        }
        try add(message, to: &chat)
        return true
    }

    /// Adds the file at the first of `paths` that the export has, or else only its name.
    func attach(_ name: String, at paths: [String], to message: inout OldEntry) {
        for path in paths {
            guard let count = files.bytesCount(of: path), count > 0 else { continue }
            usedPaths.insert(path)
            return message.files.append(OldFile(path: path, name: name, bytesCount: count))
        }
        message.mention(file: name)
        if paths.contains(where: { files.bytesCount(of: $0) == 0 }) {
            skipFile(at: paths, "they are empty")
        } else {
            skipFile()
        }
    }

    /// Counts one file as left out. It may lie at any of `paths`.
    func skipFile(at paths: [String], _ reason: String) {
        usedPaths.formUnion(paths.filter { files.bytesCount(of: $0) != nil })
        tally.skip(.files, reason)
    }

    /// Counts one file as left out because the export does not contain it.
    func skipFile() {
        tally.skip(
            .files,
            files.isOneFile
                ? "they come only if you name the export's folder or zip file"
                : "the export has only their names")
    }

    /// The emoji of a reaction.
    func emoji(named name: String) -> String {
        if let emoji = EmojiNames.emoji(named: name) { return emoji }
        tally.note("reactions show the name of an emoji that is not known here")
        return ":\(name):"
    }

    // MARK: After reading

    /// Counts the unused files, completes each chat, drops the chats without members or time, and
    /// fits people's names to the rules for accounts.
    private func settle() throws(ExportFailure) {
        let unused = files.paths.filter { !usedPaths.contains($0) }
        if let first = unused.first {
            tally.skip(.files, "no message has them, such as \(first)", count: unused.count)
            if files.hasLegacyNames, unused.contains(where: { !$0.allSatisfy(\.isASCII) }) {
                warnings.append("\(files.name): some files fit no message. \(files.namesAdvice)")
            }
        }
        tally[.chats].read += chats.count
        for place in chats.indices { try settle(&chats[place]) }
        chats.removeAll { $0.members.isEmpty || $0.time == nil }
        tally[.people].read += people.count
        guard service != .lines else { return }
        for place in people.indices { people[place].fitToAccount() }
    }

    /// Sorts the chat's entries by time, and decides its members. `chat.places` has the time of
    /// each entry and its offset in `spool`.
    private func settle(_ chat: inout OldChat) throws(ExportFailure) {
        if zip(chat.places, chat.places.dropFirst()).contains(where: { $0.time > $1.time }) {
            chat.places.sort { $0.time < $1.time }
        }
        chat.time = [chat.time, chat.places.first?.time].compactMap { $0 }
            .filter(Self.times.contains).min()
        guard service != .lines else { return }
        chat.settleMembers { person($0)?.isActive ?? true }
        for id in chat.members + chat.former { add(Person(external: id, origin: chat.origin)) }
        (chat.title, chat.about) = (shortened(chat.title), shortened(chat.about))
        guard chat.time != nil else { return tally.leaveOut(.chats, "they have no messages") }
        guard chat.members.isEmpty else { return }
        let reason = "everybody has left \(chat.title ?? chat.external)"
        tally.leaveOut(.chats, reason)
        for place in chat.places { tally.leaveOut(try spool.entry(at: place), reason) }
    }

    private func shortened(_ text: String?) -> String? {
        if text?.utf8.count ?? 0 > Self.textBytesMaximum {
            tally.note("titles and purposes are shortened to 1,024 bytes")
        }
        return text?.prefix(bytes: Self.textBytesMaximum).nonEmpty
    }
}
