import Base
import ChatExports

/// One run of an import, and what its steps share.
///
/// It keeps nothing between runs. Each step asks the cluster what is there and adds the rest, so an
/// interrupted import and a newer export are the same case. A dry run takes the same steps without
/// a `target`, so that its report is that of the import.
///
/// A person's or a chat's external id is its id in the export.
///
/// An import recognizes the stored entries by the hash of their old id, which is part of their
/// client id. That also finds a message which had to take a later time.
final class HistoryUpload {
    /// The content of the other messenger's export.
    let history: OldHistory
    let limits: ImportLimits
    /// Why the cluster would refuse a file, by its path.
    let refusedFiles: [String: String]
    let progress: ProgressLines
    /// The cluster, for look-ups. Nil in a dry run that reaches no cluster.
    let cluster: ImportCluster?
    /// The counts and remarks for the report.
    var tally: Tally
    /// Rookery's user ids, by external id. A dry run makes up the ids of new people.
    var users: [String: String] = [:]
    /// The ids in `users` that had their accounts before this run.
    var knownUsers: Set<String> = []
    /// The export's name for each person whose account has another name, by external id.
    var otherNames: [String: String] = [:]

    init(
        _ history: OldHistory, _ cluster: ImportCluster?, _ check: HistoryCheck,
        _ progress: ProgressLines
    ) {
        (self.history, self.cluster, self.progress) = (history, cluster, progress)
        (limits, refusedFiles, tally) = (check.limits, check.refusedFiles, history.tally)
    }

    /// The cluster, for changes. Nil in a dry run.
    var target: ImportCluster? { cluster?.purpose == .upload ? cluster : nil }

    /// - Parameter choice: the option `--chat`.
    func run(
        _ choice: ChatSearch.Choice?, _ console: inout some Console
    ) throws(ControlFailure) -> ImportSummary {
        let destinations = try destinations(choice)
        var people = PeopleUpload(self)
        // People whom an earlier export named differently must not get a second account.
        for destination in destinations { people.renamed.merge(destination.renamed) { $1 } }
        try people.create(&console)
        var chats: [ChatReport] = []
        for (chat, destination) in zip(history.chats, destinations) {
            do throws(ControlFailure) {
                if let report = try ChatUpload(chat, to: destination, self).run() {
                    chats.append(report)
                }
            } catch {
                throw error.prefixed(
                    "stopped in \(chat.title ?? chat.external); the next run goes on there")
            }
        }
        // The links at which people set their passwords.
        let links = try people.finish()
        return ImportSummary(
            history: history, isDryRun: target == nil, knowsCluster: cluster != nil, tally: tally,
            newPeople: people.created, chats: chats, links: links)
    }

    /// Reads an entry of the export, and shows the progress.
    func entry(_ number: Int, of chat: OldChat) throws(ControlFailure) -> OldEntry {
        let messages = tally[.messages]
        progress.show(
            (target == nil ? "counted" : "imported")
                + " \((messages.stored + messages.present).groupedDigits) of"
                + " \(messages.read.groupedDigits) messages")
        return try history.readEntry(number, of: chat)
    }

    /// Everybody whom one of `blockers` has blocked. The cluster is not asked about accounts that
    /// this run has created, because they have blocked nobody.
    func blockedUsers(of blockers: [String]) throws(ControlFailure) -> Set<String> {
        guard let cluster else { return [] }
        var blocked: Set<String> = []
        for user in blockers where knownUsers.contains(user) {
            blocked.formUnion(try cluster.blockedUsers(of: user))
        }
        return blocked
    }

    /// Finds the destinations of all chats first, so that an uncertain match stops the import
    /// before it changes anything.
    private func destinations(_ choice: ChatSearch.Choice?) throws(ControlFailure)
        -> [ChatDestination]
    {
        var search = cluster.map { ChatSearch(history, $0, choice) }
        var found = try history.chats.map { chat throws(ControlFailure) in
            try search?.destination(of: chat) ?? ChatDestination(external: chat.external)
        }
        var renames = cluster.map { MattermostRenames(history, $0) }
        try renames?.apply(to: &found)
        return found
    }
}

extension OldHistory {
    func readEntry(_ number: Int, of chat: OldChat) throws(ControlFailure) -> OldEntry {
        do throws(ExportFailure) {
            return try entry(number, of: chat)
        } catch { throw ControlFailure(error) }
    }

    /// The chat's messages, each once, in the form in which they are compared with stored messages.
    func messages(of chat: OldChat) throws(ControlFailure) -> [MessageMatch.Message] {
        var (messages, keys) = ([MessageMatch.Message](), Set<UInt64>())
        for number in 0..<chat.entriesCount {
            let entry = try readEntry(number, of: chat)
            let message = MessageMatch.Message(entry)
            if entry.kind == .message, keys.insert(message.key).inserted {
                messages.append(message)
            }
        }
        return messages
    }

    func name(ofPerson external: String) -> String { person(external)?.displayName ?? external }

    /// The chat's name in the report.
    func name(of chat: OldChat) -> String {
        chat.title ?? chat.members.prefix(4).map(name(ofPerson:)).joined(separator: ", ")
    }
}
