import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire

/// Finds people by their names. The results are the user with exactly this name, then the caller's
/// contacts (friends and partners in direct chats), then everybody else. The accounts are read in
/// several queries.
///
/// A cursor is only the number of users on the earlier pages, and each page searches from the
/// start. So a cursor cannot lead beyond `directoryResultsMaximum` users, and does not reveal where
/// an account is stored. No page costs more than a search that finds nobody.
struct SearchDirectory: Operation {
    /// What is being looked up: the caller's contacts, those of them who match, the other matching
    /// accounts, and last the profiles that the page still lacks.
    private enum Stage { case contacts, matchingContacts, accounts, profiles }

    static let endpoint = Endpoint(
        "GET /v1/users", .user, onBehalf: .needs(.read), audit: .never, requiring: "q")
    static let contract = Contract(
        "findUsers", query: ["q?": .text(bytes: textBytes), "cursor?": .cursor],
        answers: [200: .usersAnswer])
    private static let textBytes = 1...256
    private static let pageUsersCount = MembershipBounds.directoryMatchesMaximum
    private static let usersMaximum = MembershipBounds.directoryResultsMaximum

    private let text: String
    /// The caller. Which users can be found depends on who asks.
    private let viewer: Viewer
    /// Whether the profiles include the app's own ids of the users, which only server keys may see.
    private let showsExternal: Bool
    /// The indices in `found` of the requested page.
    private let page: Range<Int>
    private var stage: Stage = .contacts
    /// The matching users so far, in the order of the answer.
    private var found: [UserID] = []
    /// The profiles that the queries have returned so far.
    private var profiles: [UserID: Profile] = [:]

    init(_ request: OperationRequest) throws(ErrorReport) {
        guard request.hasDirectory else {
            throw ErrorReport(.notAllowed, "this cluster has no directory (accounts.directory)")
        }
        let words = try request.query.value(of: "q")?.text?.split(whereSeparator: \.isWhitespace)
        guard let text = words?.joined(separator: " "), Self.textBytes.contains(text.utf8.count)
        else { throw .invalidField("q", "must have 1 to 256 bytes of UTF-8") }
        self.text = text
        viewer = request.viewer
        showsExternal = request.seesExternalIDs
        page = try Self.page(at: request.query.value(of: "cursor"))
    }

    func start() -> Step { ask(.contacts(of: viewer.user)) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        switch (stage, answer) {
        case (.contacts, .found(.users(let contacts))) where !contacts.isEmpty:
            stage = .matchingContacts
            return ask(.directoryMatches(text, among: contacts, for: viewer))
        case (.contacts, .found(.users(let matches))),
            (.matchingContacts, .found(.users(let matches))):
            (stage, found) = (.accounts, Array(matches.prefix(Self.usersMaximum)))
            // Read the accounts even if the contacts fill the page: the first answer has the user
            // with exactly this name.
            return readAccounts(from: 0)
        case (.accounts, .found(.directory(let matches, let next))):
            for profile in matches { add(profile) }
            if let next, found.count < neededCount { return readAccounts(from: next) }
            let missing = pageUsers.filter { profiles[$0] == nil }
            stage = .profiles
            return missing.isEmpty ? end() : ask(.profiles(.profiles(missing), for: viewer))
        case (.profiles, .found(.profiles(let contacts))):
            for profile in contacts where !profile.isDeleted { profiles[profile.user] = profile }
            return end()
        default: return nil
        }
    }

    private static func page(at cursor: Bytes?) throws(ErrorReport) -> Range<Int> {
        guard let cursor, !cursor.isEmpty else { return 0..<pageUsersCount }
        guard let number = cursor.decimalNumber, number < usersMaximum,
            Int(number).isMultiple(of: pageUsersCount)
        else { throw .invalidField("cursor", "must be that of the previous page of users") }
        return Int(number)..<Int(number) + pageUsersCount
    }

    /// How many matches to find: one more than the page needs, which shows that another page
    /// follows.
    private var neededCount: Int { min(page.upperBound + 1, Self.usersMaximum) }

    private var pageUsers: [UserID] { Array(found.dropFirst(page.lowerBound).prefix(page.count)) }

    private func ask(_ query: PrivacyQuery) -> Step { .ask(.lookUp(.privacy(query))) }

    private func readAccounts(from position: UInt64) -> Step {
        ask(.directoryByWords(text, position: position, for: viewer))
    }

    /// Adds a match, unless it is in `found` already. Contacts are found again among the accounts,
    /// and so are others if a membership group is split between two queries.
    private mutating func add(_ profile: Profile) {
        profiles[profile.user] = profile
        if let name = AccountName(text), name == AccountName(profile.name) {
            found = [profile.user] + found.filter { $0 != profile.user }
        } else if !found.contains(profile.user) {
            found.append(profile.user)
        }
    }

    private func end() -> Step {
        let users = pageUsers.compactMap { profiles[$0] }.map {
            UserProfile($0, withExternal: showsExternal)
        }
        let hasMore = page.upperBound < min(found.count, Self.usersMaximum)
        let answer = DirectoryAnswer(users: users, cursor: hasMore ? "\(page.upperBound)" : nil)
        return .end(.body(status: 200, answer.encoded()))
    }
}
