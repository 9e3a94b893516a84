import AdminWire
import Base
import ChatExports
import HTTPWire

/// Gives each person in another messenger's export one account. An existing account is found only
/// by the external id, which is the person's id in the export. If names or addresses counted,
/// anybody could register a colleague's name and get that colleague's chats.
struct PeopleUpload {
    /// How many names with a number appended are tried if a person's name is taken.
    private static let otherNamesCount: UInt64 = 8

    /// The existing accounts of people who had another external id in an earlier export, by their
    /// new external id. These people get no second account.
    var renamed: [String: String] = [:]
    /// The running import. Its `target` is the cluster, or nil in a dry run. Its `tally` has the
    /// counts and remarks (notes) for the report.
    private let upload: HistoryUpload
    /// The external ids of the people who get new accounts.
    private(set) var created: Set<String> = []

    init(_ upload: HistoryUpload) { self.upload = upload }

    mutating func create(_ console: inout some Console) throws(ControlFailure) {
        // People with a password expect to log in under their old names, so they get their names
        // first.
        func rank(_ person: Person) -> Int { person.hasPassword ? 0 : person.isActive ? 1 : 2 }
        for person in upload.history.people.sorted(by: { rank($0) < rank($1) }) {
            upload.progress.show("imported \(upload.users.count.groupedDigits) people")
            do throws(ControlFailure) {
                if let known = try account(of: person) {
                    upload.users[person.external] = known
                    upload.knownUsers.insert(known)
                    upload.tally[.people].present += 1
                } else {
                    // A dry run creates no account, and uses this made-up id.
                    var user: String? = "new:\(created.count)"
                    if let target = upload.target {
                        user = try create(person, in: target, &console)
                    }
                    upload.users[person.external] = user
                    upload.tally[.people].stored += 1
                    created.insert(person.external)
                }
            } catch { throw error.prefixed("\(person.origin)") }
        }
    }

    /// Disables the accounts of deactivated people, now that their files are uploaded, and makes
    /// links at which the others set a password. Somebody who has logged in to Rookery is left
    /// alone.
    func finish() throws(ControlFailure) -> [ImportSummary.Link] {
        guard let target = upload.target else { return [] }
        var links: [ImportSummary.Link] = []
        for person in upload.history.people
        where person.isDeactivated || person.isActive && person.name != nil && !person.hasPassword {
            upload.progress.show("made \(links.count.groupedDigits) links")
            guard let user = UserID(digits: upload.users[person.external] ?? "") else { continue }
            let account = try target.accounts.ask(AdminRoutes.user(.id(user)))
            guard !account.isDisabled else { continue }
            guard account.devices.isEmpty || created.contains(person.external) else {
                if person.isDeactivated {
                    upload.tally.note("deactivated people have logged in here, and stay enabled")
                }
                continue
            }
            if person.isDeactivated {
                _ = try target.accounts.ask(AdminRoutes.changeUser(.id(user), .init(.disable)))
            } else if try !hasGivenUpPassword(account, in: target) {
                links.append((account, person.email, try target.accounts.link(for: user)))
            }
        }
        return links
    }

    private func account(of person: Person) throws(ControlFailure) -> String? {
        let profile = try upload.cluster?.profile(of: person.external) ?? .null
        guard let user = profile["user"]?.string ?? renamed[person.external] else { return nil }
        if let name = person.displayName, name != person.external,
            name.asShownName != profile["display_name"]?.string ?? profile["name"]?.string
        {
            upload.otherNames[person.external] = name
            upload.tally.note("people have another name in this export, and keep their present one")
        }
        return user
    }

    /// A user who has linked an identity provider and turned the password off wants no new one.
    private func hasGivenUpPassword(_ account: UserStatus, in target: ImportCluster)
        throws(ControlFailure) -> Bool
    {
        guard account.access?.hasPassword == false else { return false }
        let list = try target.accounts.ask(AdminRoutes.userIdentities(.id(account.user)))
        return list.identities.contains { $0.linked != nil }
    }

    /// Creates the account, and returns its id. A person with a password in plain text, or without
    /// a name, is created through the client API. The others are imported through the admin port.
    private func create(
        _ person: Person, in target: ImportCluster, _ console: inout some Console
    ) throws(ControlFailure) -> String? {
        guard var account = person.account, person.password == nil else {
            var json = JSONWriter()
            json.beginObject()
            json.member("external", person.external)
            json.member("name", ifAny: person.name)
            json.member("password", ifAny: person.password)
            json.member("display_name", ifAny: person.displayName)
            json.member("email", ifAny: person.email)
            json.endObject()
            return try target.attempt(.post, "/v1/users", json.take()).get()["user"]?.string
        }
        let wanted = account.name
        for attempt in 0...Self.otherNamesCount {
            switch try target.accounts.create(account) {
            case .success(let user):
                guard attempt > 0 else { return user.digits }
                upload.tally.note("people get a number after their name, which was taken")
                console.writeError(
                    "the name \(wanted) is taken: \(user) logs in as \(account.name)")
                return user.digits
            case .failure(.refused(_, let error)) where error.code == "name_taken":
                account.name = person.otherName(attempt: attempt)
            case .failure(let failure): throw failure.asControlFailure()
            }
        }
        throw .bad("the name \(wanted) is taken, also with numbers after it")
    }
}

extension Person {
    fileprivate var hasPassword: Bool { hash != nil || password != nil }
}
