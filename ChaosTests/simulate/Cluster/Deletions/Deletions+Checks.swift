import Base
import ChatWire
import ClusterNode
import FaultTesting
import HTTPWire

/// Looks for deleted chats in answers, in pushes, at the hook and on the disks.
extension Deletions {
    /// The time limit for several purges in a row: of the texts, of the files, and of the logs.
    private static let purgeSecondsMaximum: Int64 = 40

    // MARK: Answers

    /// Makes some of the calls that would have shown or changed a deleted chat, and one call that
    /// lists chats. None may find the chat.
    mutating func probe(_ chat: Chat, callsCount: Int) throws(Violation) {
        if world.phase == .faults, runningNode(where: { $0.hasFreed(chat.id) }) != nil {
            cluster.count(.freedDuringFaults)
        }
        for (request, party) in random.shuffled(calls(for: chat)).prefix(callsCount) {
            let response = try ask(request, by: party).response
            cluster.tally.count(Self.servedLate)
            guard response.status == 404 else {
                let answer = "\(response.status) \(response.body.text ?? "")"
                throw Violation(
                    Self.servedLate, "after the deletion of \(chat.id), \(request) gets \(answer)")
            }
            cluster.count(.callsAfterDeletion)
        }
        let word = chat.markers.last?.description ?? ContentMarker.beginning
        let target = random.choice(of: ["/v1/chats", "/v1/threads", "/v1/search?q=\(word)"])
        let list = try perform(Request("GET", target), by: someMember(of: chat))
        let rows = (list["chats"]?.array ?? []) + (list["threads"]?.array ?? [])
        if rows.contains(where: { $0["chat"]?.string == chat.id.digits }) {
            throw Violation(Self.servedLate, "GET \(target) has the deleted \(chat.id)")
        }
    }

    private mutating func calls(for chat: Chat) -> [(Request, Party)] {
        let (path, member) = (chat.path, someMember(of: chat))
        let thread = chat.messages.last?.seq.digits ?? "1"
        let reads = [
            path, path + "/messages", path + "/messages?thread=\(thread)", path + "/members",
            path + "/receipts", path + "/bans", path + "/invites",
            "/v1/search?chat=\(chat.id.digits)&q=\(ContentMarker.beginning)",
        ]
        let changes = [
            Request("DELETE", path), Request("PATCH", path, ["title": "again"]),
            Request("PUT", path + "/members/\(people[2].user.digits)", .object(JSONObject())),
        ]
        let files = chat.files.map { Request(.attachment($0.id)) }
        let shared = reads.map { Request("GET", $0) } + changes + files
        var all = shared.flatMap { [($0, member), ($0, Party.key)] }
        all += files.map { ($0, .person(0)) }
        all.append((post("again", to: chat.id), member))
        all.append((post("again", to: chat.id), .key))
        all.append((Request("PUT", path + "/marks", ["read": 1]), member))
        if let code = chat.invite {
            all += ["GET", "POST"].map { (Request($0, "/v1/invites/\(code)"), member) }
        }
        return all
    }

    private mutating func someMember(of chat: Chat) -> Party {
        .person(random.below(chat.membersCount))
    }

    // MARK: After the faults

    /// Deletes a chat with content of each kind, while its pushes are still queued in a
    /// long-polling session. The session must then get the removal, but none of the content.
    mutating func deleteFullChat() throws(Violation) {
        let hello = try perform(Request("POST", "/v1/poll", ["op": "hello"]), by: .person(1))
        try open(.group)
        let place = living.count - 1
        try sendFile(to: place)
        try reply(in: place)
        try react(in: place)
        try describe(place)
        try invite(to: place)
        let chat = living[place]
        try delete(place)
        try probe(chat, callsCount: .max)
        pass(seconds: 1)
        let target = "/v1/poll/\(hello["session"]?.string ?? "")?ack=0&wait_ms=0"
        let response = try ask(Request("GET", target), by: .person(1)).response
        // A late effect of a fault may still have ended the session's node.
        guard response.status != 404 else { return }
        let frames = try parse(response)["frames"]?.array ?? []
        cluster.tally.count("DeletionIsTold")
        guard
            frames.contains(where: {
                $0["chat"]?.string == chat.id.digits && $0["change"] == "removed"
            })
        else { throw Violation("DeletionIsTold", "no frame tells a member of \(chat.id)") }
    }

    mutating func checkLastingChat() throws(Violation) {
        let chat = living[0]
        var served: [ContentMarker] = []
        let targets =
            [chat.path, chat.path + "/messages?limit=200"]
            + chat.files.map { "/v1/attachments/\($0.id)" }
        for target in targets {
            let response = try ask(Request("GET", target), by: .person(2)).response
            served += ContentMarker.all(in: response.body)
        }
        // This also shows that the search of the disks finds what is there.
        let stored = places { _ in true }
        cluster.tally.count("NothingIsDestroyedEarly", chat.contents.count)
        for marker in chat.contents where !served.contains(marker) || stored[marker] == nil {
            let place = served.contains(marker) ? "disk" : "answer"
            throw Violation("NothingIsDestroyedEarly", "no \(place) has \(marker) of \(chat.id)")
        }
    }

    mutating func checkHook() throws(Violation) {
        for _ in 0..<60 where deleted.contains(where: { leavesCount(of: $0) == 0 }) {
            pass(seconds: 1)
        }
        cluster.tally.count("DeletionIsTold", deleted.count)
        if let chat = deleted.first(where: { leavesCount(of: $0) != 1 }) {
            let text = "the hook has got \(leavesCount(of: chat)) deletions of \(chat.id)"
            throw Violation("DeletionIsTold", text)
        }
        for _ in 0..<cluster.hook.deletions.withheldCount { cluster.count(.entriesWithheld) }
        try checkFreeing()
    }

    /// Checks that all replicas free the deleted chats once the hook has heard of them, without an
    /// order to purge, and that no call finds them afterwards.
    private mutating func checkFreeing() throws(Violation) {
        var seconds: Int64 = 0
        for chat in deleted {
            cluster.tally.count("DeletedLeavesDisks")
            while let node = runningNode(where: { $0.keepsDeleted(chat.id) }) {
                guard seconds < 2 * Self.purgeSecondsMaximum else {
                    let text = "after \(seconds) s, n\(node + 1) has not freed \(chat.id)"
                    throw Violation("DeletedLeavesDisks", text)
                }
                pass(seconds: 2)
                seconds += 2
            }
        }
        for chat in deleted.suffix(3) { try probe(chat, callsCount: 8) }
    }

    private func runningNode(where condition: (NodeInstance) -> Bool) -> Int? {
        cluster.nodes.indices.first { (node: Int) -> Bool in
            cluster.nodes[node].status == .running && condition(cluster.nodes[node].process[0])
        }
    }

    private func leavesCount(of chat: Chat) -> Int {
        cluster.hook.deletions.leaves[chat.id]?.count ?? 0
    }

    // MARK: Disks

    /// Checks that the contents of deleted chats leave the disks, without an order to purge.
    mutating func checkDisks() throws(Violation) {
        try awaitPurge { ["history-", "attachment-"].contains(where: $0.hasPrefix) }
        // A node that has restarted during a purge keeps old bytes in its log until the next one.
        // So each message group gets a further chat to purge.
        var waiting = cluster.growth.messageGroups
        while !waiting.isEmpty {
            try open(.group)
            let group = cluster.growth.messageGroup(of: living[living.count - 1].id)
            try delete(living.count - 1)
            waiting.removeAll { $0 == group }
        }
        try awaitPurge { _ in true }
        for _ in 0..<gone.count { cluster.count(.purgedWithChats) }
    }

    private mutating func awaitPurge(in isWanted: (String) -> Bool) throws(Violation) {
        let contents = deleted.flatMap(\.contents)
        cluster.tally.count("DeletedLeavesDisks", contents.count)
        var seconds: Int64 = 0
        while true {
            let places = places(in: isWanted)
            guard let left = contents.first(where: { places[$0] != nil }) else { return }
            guard seconds < Self.purgeSecondsMaximum else {
                let text = "after \(seconds) s, \(places[left] ?? "") has \(left)"
                throw Violation("DeletedLeavesDisks", "\(text) of \(gone[left] ?? ChatID(0))")
            }
            pass(seconds: 4)
            seconds += 4
        }
    }

    /// A file that has each marker. It ignores the files that a node has set aside for the
    /// operator.
    private func places(in isWanted: (String) -> Bool) -> [ContentMarker: String] {
        var places: [ContentMarker: String] = [:]
        world.readFiles(where: {
            isWanted($0) && !["left-", "damaged-"].contains(where: $0.hasPrefix)
        }) { node, file, bytes in
            for marker in ContentMarker.all(in: bytes) {
                places[marker] = "\(file) of n\(node + 1)"
            }
        }
        return places
    }
}
