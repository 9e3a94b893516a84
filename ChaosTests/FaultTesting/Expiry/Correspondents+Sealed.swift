import Base
import ChatTypes
import ChatWire
import HTTPWire

/// The key packages of the correspondents. The dictionaries and sets are only for lookups: their
/// order is random.
struct KeyLedger {
    var owners: [JSONValue: Int] = [:]
    var given: Set<JSONValue> = []
    /// The uploads of key packages by each person, the oldest first.
    var uploads: [Int: [Request]] = [:]
    /// The changes of each person's devices that the sealed chat must get as entries, in order.
    var deviceChanges: [Int: [DeviceChange]] = [:]
}

/// The MLS side of the sealed (end-to-end encrypted) chat: commits, proposals, welcomes, devices
/// and key packages.
extension Correspondents {
    /// Two members send an MLS commit for the same epoch at the same time, and then both retry.
    /// Exactly one commit must be accepted.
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

    /// Uses each feature of the sealed chat once. One member sends more welcomes than the cluster
    /// keeps from one sender for a device.
    mutating func useSealedChat() throws(Violation) {
        try setExpiry(of: Self.sealedChat, to: 2)
        try sendInEpoch(isProposal: true, isLate: false)
        try sendInEpoch(isProposal: false, isLate: true)
        for author in [0, 1, 1, 1, 1] { try commit(by: author, welcoming: 2) }
        try readGroupInfos()
        try useFurtherDevice(of: 0)
    }

    /// Sends an MLS commit with a welcome, a GroupInfo and a ratchet tree.
    mutating func commit(by author: Int, welcoming person: Int) throws(Violation) {
        let epoch = UInt64(chats[Self.sealedChat].commits.count)
        var draft = KnownChat.Draft(author: author, text: newMarker(), epoch: epoch)
        draft.welcome = (person, newMarker())
        draft.groupInfo = newMarker()
        draft.tree = try upload(by: author)
        try write(draft, to: Self.sealedChat)
    }

    /// Sends a message or a proposal for the present epoch, or late for the one before.
    mutating func sendInEpoch(isProposal: Bool, isLate: Bool) throws(Violation) {
        let (chat, epoch) = (Self.sealedChat, UInt64(chats[Self.sealedChat].commits.count))
        var draft = KnownChat.Draft(author: someMember(of: chat), text: newMarker())
        (draft.inEpoch, draft.isProposal) = (epoch, isProposal)
        guard isLate, epoch > 0 else {
            if isProposal { count(.proposals) }
            return try write(draft, to: chat)
        }
        draft.inEpoch = epoch - 1
        let request = prepare(draft, for: chat).1
        let body = try ask(request, by: draft.author).response.body
        guard try parse(body)["version"]?.integer == Int64(epoch) else {
            throw Violation(
                "CiphertextIsOfItsEpoch",
                "after \(epoch) commits, a late one gets \(body.text ?? "")")
        }
        count(.lateCiphertexts)
    }

    /// Checks that a device gets up to six welcomes, and none of a refused commit.
    mutating func readWelcomes(by person: Int) throws(Violation) {
        let chat = chats[Self.sealedChat]
        let all = chat.commits.filter { $0.draft.welcome?.person == person }
        let answer = try ask(Request("GET", chat.path + "/welcomes"), by: person)
        let shown = (try decode(answer) as WelcomesAnswer).welcomes
        let kept = all.filter { commit in shown.contains { $0.seq == commit.seq } }
        // One member must not be able to crowd out the others: whatever that member sends, the
        // three newest welcomes of the others must stay.
        let needed = people.indices.flatMap { one in
            all.filter { $0.draft.author != one }.suffix(3)
        }
        guard shown.count <= 6, needed.allSatisfy({ one in kept.contains { $0.seq == one.seq } }),
            shown == Self.received(kept, \.welcome?.content)
        else {
            throw Violation(
                "WelcomesComeWithCommit",
                "\(people[person].user) is welcomed at \(all.map(\.seq)), and gets \(shown)")
        }
        count(.welcomes, shown.count)
        try downloadTrees(of: kept, by: person)
    }

    /// Checks that a member gets the newest GroupInfo of each of the last two senders.
    mutating func readGroupInfos() throws(Violation) {
        let (chat, person) = (chats[Self.sealedChat], random.below(people.count))
        let all = chat.commits.filter { $0.draft.groupInfo != nil }
        let other = all.last { $0.draft.author != all.last?.draft.author }
        let kept = [other, all.last].compactMap(\.self)
        let answer = try ask(Request("GET", chat.path + "/group-infos"), by: person)
        let shown = (try decode(answer) as GroupInfosAnswer).groupInfos
        guard shown == Self.received(kept, \.groupInfo) else {
            throw Violation(
                "WelcomesComeWithCommit", "the GroupInfos of \(kept.map(\.seq)) are \(shown)")
        }
        count(.groupInfos, shown.count)
        try downloadTrees(of: kept, by: person)
    }

    /// The welcomes or GroupInfos that an answer must have for these commits, the newest first.
    private static func received(
        _ commits: [KnownChat.Message], _ content: (KnownChat.Draft) -> ContentMarker?
    ) -> [ReceivedWelcome] {
        commits.reversed().map { commit in
            ReceivedWelcome(
                seq: commit.seq, epoch: commit.draft.epoch ?? 0,
                bytes: content(commit.draft)?.bytes ?? Bytes(),
                attachments: commit.draft.tree.map { [$0.id] } ?? [])
        }
    }

    /// Checks that the commits' ratchet trees can be downloaded. Neither the chat's expiry nor the
    /// operator's retention may delete them.
    private mutating func downloadTrees(
        of commits: [KnownChat.Message], by person: Int
    ) throws(Violation) {
        for commit in commits {
            guard let tree = commit.draft.tree else { continue }
            let body = try ask(Request(.attachment(tree.id)), by: person).response.body
            guard body == tree.content.bytes else {
                throw Violation(
                    "TreesStayWithWelcomes", "that of \(commit.seq) is \(body.text ?? "")")
            }
            count(.trees)
        }
    }

    // MARK: Key packages

    /// Uploads key packages. During the faults it often retries an earlier upload instead, whose
    /// packages may have been claimed by now and must not be given out again.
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
            if keys.uploads[person] == nil {
                let change = DeviceChange(added: [people[person].session.device])
                keys.deviceChanges[person, default: []].append(change)
            }
            keys.uploads[person, default: []].append(request)
        }
        _ = try decode(try ask(request, by: person).response) { $0 }
    }

    /// Both other users claim a key package of `owner` at the same time.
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

    /// Stores a key package that expires after 4 s, and checks that a later claim gets nothing. The
    /// package has a cipher suite of its own, so that no other package can answer the claim.
    mutating func claimAfterEnd() throws(Violation) {
        let seconds: Int64 = 4
        let end = wall.adding(milliseconds: seconds * 1_000)
        let path = "/v1/devices/\(people[0].session.device.rawValue)/keys"
        let body: JSONValue = [
            "last_resort": newMarker().base64, "suite": 7, "expires": .integer(end.milliseconds),
        ]
        let _: KeyPackagesAnswer = try decode(try ask(Request("PUT", path, body), by: 0))
        keys.deviceChanges[0, default: []].append(DeviceChange(added: [people[0].session.device]))
        pass(nanoseconds: seconds * Nanoseconds.second + 200 * Nanoseconds.millisecond)
        let claim: JSONValue = ["users": [.text(people[0].user.digits)], "suite": 7]
        let given: ClaimKeysAnswer = try decode(try ask(Request("POST", "/v1/keys", claim), by: 1))
        guard given.keys.isEmpty else {
            throw Violation("KeyPackageEnds", "a claim gets \(given.keys) after its end")
        }
        count(.endedKeyPackages)
    }

    // MARK: Devices

    /// The person logs in on a further device, stores a package there, and removes the device.
    mutating func useFurtherDevice(of person: Int) throws(Violation) {
        // Limit how often this happens. A retried log-in leaves an unused device behind, and an
        // account's 33rd device would end the one that the script uses.
        guard keys.deviceChanges[person]?.count ?? 0 < 4 else { return }
        let own = people[person].session
        let login = SessionRequest(name: people[person].name, password: Person.password)
        let opened = try call(Request(APIRoute.openSession, body: login.encoded()))
        people[person].session = try decode(opened, SessionAnswer.init(decoding:))
        let device = people[person].session.device
        let path = "/v1/devices/\(device.rawValue)"
        let store = Request("PUT", path + "/keys", ["last_resort": newMarker().base64])
        let _: KeyPackagesAnswer = try decode(try ask(store, by: person))
        people[person].session = own
        let proof: JSONValue = ["password": .string(Person.password)]
        let removal = try ask(Request("DELETE", path, proof), by: person).response
        // An attempt without an answer may have removed it.
        if removal.status != 404 { _ = try decode(removal) { $0 } }
        keys.deviceChanges[person, default: []] += [
            DeviceChange(added: [device]), DeviceChange(removed: [device]),
        ]
    }

    /// Checks that the sealed chat has one entry for each change of a device, in order, and that
    /// the other chats have none. No call waits for these entries, so this function polls for them.
    mutating func checkDeviceChanges() throws(Violation) {
        let expected = people.indices.map { keys.deviceChanges[$0] ?? [] }
        var told: [[DeviceChange]] = []
        for _ in 0..<50 {
            try catchUp(with: Self.sealedChat)
            let all = chats.flatMap(\.deviceChanges)
            told = people.map { person in all.filter { $0.user == person.user }.map(\.change) }
            if told == expected { return count(.deviceChanges, all.count) }
            pass(nanoseconds: 200 * Nanoseconds.millisecond)
        }
        throw Violation("DevicesAreTold", "the chats have \(told), not \(expected)")
    }

    private func lastResort(of person: Int) -> JSONValue {
        .string(Base64.encode(Bytes(people[person].name)))
    }
}
