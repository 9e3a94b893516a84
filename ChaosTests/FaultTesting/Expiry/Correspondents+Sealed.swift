import Base
import ChatTypes
import ChatWire
import HTTPWire

/// The key packages of the correspondents. All three tables are only for lookups.
struct KeyLedger {
    var owners: [JSONValue: Int] = [:]
    var given: Set<JSONValue> = []
    /// The requests of each person, the oldest first.
    var uploads: [Int: [Request]] = [:]
}

/// Commits, welcomes and key packages.
extension Correspondents {
    /// Two members commit for one epoch at the same time. Then both repeat their requests.
    mutating func raceCommits() throws(Violation) {
        let chat = Self.sealedChat
        let (epoch, order) = (chats[chat].commits.count, random.shuffled(Array(people.indices)))
        let rivals: [(request: Request, person: Int)] = order.prefix(2).map { person in
            var draft = KnownChat.Draft(author: person, text: newMarker(), epoch: UInt64(epoch))
            draft.welcome = (order[2], newMarker())
            return (prepare(draft, for: chat).1, person)
        }
        var winners: [Int] = []
        for ((request, person), first) in zip(rivals, race(rivals)) {
            let answer = try ask(request, by: person)
            let version = try parse(answer.response.body)["version"]?.integer
            if version == Int64(epoch + 1), first?.status != 201 { continue }
            let post = AcceptedPost(
                request: request, author: person, receipt: try decode(answer), isCommit: true)
            if let first, first.isDefinite, first.status != 401 { try checkRepeat(first, of: post) }
            accepted.append(post)
            winners.append(person)
        }
        try catchUp(with: chat)
        let logged = chats[chat].commits.dropFirst(epoch).map(\.draft.author)
        guard winners.count == 1, winners == logged else {
            throw Violation(
                "OneCommitPerEpoch", "\(winners) win epoch \(epoch), and the log has \(logged)")
        }
        count(.commitRaces)
        try readWelcomes(by: order[2])
    }

    /// A device gets those of the three newest commits that name it, and none of a refused one.
    mutating func readWelcomes(by person: Int) throws(Violation) {
        let chat = chats[Self.sealedChat]
        let all: [ReceivedWelcome] = chat.commits.enumerated().compactMap { epoch, commit in
            guard let welcome = commit.draft.welcome, welcome.person == person else { return nil }
            return ReceivedWelcome(
                seq: commit.seq, epoch: UInt64(epoch), bytes: welcome.content.bytes)
        }
        let answer = try ask(Request("GET", chat.path + "/welcomes"), by: person)
        let shown = (try decode(answer) as WelcomesAnswer).welcomes
        guard shown == all.suffix(3).reversed() else {
            throw Violation(
                "WelcomesComeWithCommit",
                "\(people[person].user) is welcomed at \(all.map(\.seq)), and gets \(shown)")
        }
        count(.welcomes, shown.count)
    }

    /// During the faults, it often repeats an upload whose packages may be given out by now.
    mutating func storeKeys(by person: Int) throws(Violation) {
        let request: Request
        if hasFaults, let earlier = keys.uploads[person], random.chance(0.5) {
            request = random.choice(of: earlier.suffix(2))
            count(.repeatedKeyUploads)
        } else {
            let packages = (0...random.below(3)).map { _ in newMarker().base64 }
            for package in packages { keys.owners[package] = person }
            request = Request(
                "PUT", "/v1/devices/\(people[person].session.device.rawValue)/keys",
                ["packages": .array(packages), "last_resort": lastResort(of: person)])
            keys.uploads[person, default: []].append(request)
        }
        _ = try decode(try ask(request, by: person).response) { $0 }
    }

    /// Both other users claim at the same time.
    mutating func claimKeys(of owner: Int) throws(Violation) {
        let user = people[owner].user
        let request = Request("POST", "/v1/keys", ["users": [.text("\(user.rawValue)")]])
        let claims = people.indices.filter { $0 != owner }.map { (request, $0) }
        for case let response? in race(claims) where response.isDefinite && response.status != 401 {
            let given = try parse(try decode(response) { $0 })["keys"]?.array ?? []
            guard given.count == (keys.uploads[owner] == nil ? 0 : 1) else {
                throw Violation("KeyPackageIsGivenOnce", "a claim gets \(given.count) of \(user)")
            }
            for key in given {
                let (package, isLast) = (key["package"] ?? .null, key["last_resort"] == true)
                guard isLast ? package == lastResort(of: owner) : keys.owners[package] == owner
                else { throw Violation("KeyPackageIsGivenOnce", "nobody has stored \(key.json)") }
                guard isLast || keys.given.insert(package).inserted else {
                    throw Violation("KeyPackageIsGivenOnce", "two claims get \(key.json)")
                }
                count(isLast ? .lastResorts : .keyPackages)
            }
        }
    }

    private func lastResort(of person: Int) -> JSONValue {
        .string(Base64.encode(Bytes(people[person].name)))
    }
}
