import Base
import ChatTypes
import ChatWire
import FaultTesting
import HTTPWire

/// What readers add to the logs.
extension Readers {
    mutating func send(to chat: Int, by reader: Int) throws(Violation) {
        try post(someDraft(in: chat, by: reader, thread: nil), to: chat)
    }

    /// Begins a thread, or mostly goes on with one. A newcomer may not see its first message.
    mutating func reply(in chat: Int, by reader: Int) throws(Violation) {
        let begins = random.chance(0.25)
        guard
            let first = begins
                ? someFirstMessage(in: chat, for: reader)
                : someThread(in: chat, for: reader) ?? someFirstMessage(in: chat, for: reader)
        else { return }
        try post(someDraft(in: chat, by: reader, thread: first), to: chat)
    }

    mutating func commit(in chat: Int, by reader: Int) throws(Violation) {
        try post(CountedChat.Draft(author: reader, isCommit: true), to: chat)
    }

    mutating func deleteMessage(in chat: Int) throws(Violation) {
        let known = chats[chat]
        let candidates = known.messages.suffix(random.choice(of: [2, 12, 20])).filter { message in
            !message.isDeleted && !message.draft.isCommit
                && known.members[message.draft.author].map { $0.joined < message.seq } == true
        }
        guard !candidates.isEmpty else { return }
        let message = random.choice(of: candidates)
        try post(CountedChat.Draft(author: message.draft.author, target: message.seq), to: chat)
    }

    private mutating func someDraft(in chat: Int, by reader: Int, thread: SequenceNumber?)
        -> CountedChat.Draft
    {
        var draft = CountedChat.Draft(author: reader, thread: thread)
        if random.chance(0.25) { draft.named = [random.choice(of: chats[chat].readers)] }
        draft.mentionsAll = reader == Self.owner && random.chance(0.15)
        guard random.chance(0.2) else { return draft }
        let own: ThreadFilter = thread.map { .replies(to: $0) } ?? .withoutReplies
        let isPlain = random.chance(0.3)
        draft.seen = (somePosition(in: chat), isPlain ? .everything : own)
        return draft
    }

    private mutating func someFirstMessage(in chat: Int, for reader: Int) -> SequenceNumber? {
        let joined = chats[chat].members[reader]?.joined ?? .zero
        let candidates = chats[chat].messages.suffix(8).filter {
            $0.seq > joined && $0.draft.thread == nil && !$0.isDeleted && !$0.draft.isCommit
        }
        return candidates.isEmpty ? nil : random.choice(of: candidates).seq
    }

    /// A thread that the reader can reply to. The reader can read its first message, or a reply
    /// that does not expire.
    mutating func someThread(in chat: Int, for reader: Int) -> SequenceNumber? {
        let joined = chats[chat].members[reader]?.joined ?? .zero
        let threads = chats[chat].messages.suffix(20).compactMap { reply in
            reply.draft.thread.flatMap { first in
                let isOpen = reply.seq > joined && reply.end == nil
                return !reply.isDeleted && (first > joined || isOpen) ? first : nil
            }
        }
        return threads.isEmpty ? nil : random.choice(of: threads)
    }

    /// Whether no block is in the way. Nobody writes into a blocked direct chat, because a late
    /// copy of the refused call could succeed after the block has ended.
    func mayWrite(in chat: Int) -> Bool {
        chats[chat].kind != .direct || max(blocks[0][1], blocks[1][0]) == .no
    }

    mutating func post(_ draft: CountedChat.Draft, to chat: Int) throws(Violation) {
        guard mayWrite(in: chat) else { return }
        let id = "\(ClientMessageID(time: world.wall, random: (random.next(), random.next())))"
        let request = Request(
            "POST", chats[chat].path + "/messages", body(of: draft, id: id, in: chats[chat]))
        let answer = try ask(request, by: draft.author)
        // A node lets all mentions count if its query about blocks gets no answer.
        var sent = draft
        sent.blockers = blocks.map { min($0[draft.author], answer.isUncertain ? .maybe : .yes) }
        chats[chat].drafts[id] = sent
        try catchUp(with: chat)
        guard chats[chat].drafts[id] != nil else { return }
        // The draft is not in the log. That is right if it deletes or replies to an expired
        // message.
        let known = chats[chat]
        let earlier = (draft.target ?? draft.thread).map { known.messages[known.index(of: $0)] }
        if let earlier, known.hasExpired(earlier, during: answer.times) != .no { return }
        let receipt: SendReceipt = try read(answer)
        throw Violation("AcceptedIsNeverLost", "\(known.id):\(receipt.seq) is missing")
    }

    private func body(of draft: CountedChat.Draft, id: String, in chat: CountedChat) -> JSONValue {
        var body: JSONObject = ["client_id": .text(id)]
        if let target = draft.target {
            body.set("op", to: "delete")
            body.set("seq", to: .number(of: target))
        } else {
            body.set(chat.kind == .sealed ? "sealed" : "text", to: "text")
        }
        if draft.isCommit {
            body.set("epoch", to: .integer(Int64(chat.messages.count(where: \.draft.isCommit))))
        }
        if let first = draft.thread { body.set("thread", to: .number(of: first)) }
        if !draft.named.isEmpty {
            body.set("mentions", to: .array(draft.named.map { .text(people[$0].user.digits) }))
        }
        if draft.mentionsAll { body.set("mention_all", to: true) }
        if let (seq, readScopes) = draft.seen {
            body.set("seen", to: .number(of: seq))
            if readScopes != .everything { body.set("threads", to: false) }
        }
        return .object(body)
    }

    /// Sets the chat's expiry timer. A late copy of an earlier call may change it again, so the
    /// model takes the timer from the log.
    mutating func setTimer(of chat: Int, to seconds: Int64) throws(Violation) {
        guard mayWrite(in: chat) else { return }
        try expect(
            Request("PATCH", chats[chat].path, ["expire_s": .integer(seconds)]), by: Self.owner)
        try catchUp(with: chat)
    }

    // MARK: Members

    /// One of the last two readers joins a group, or leaves it.
    mutating func changeMembers(of chat: Int) throws(Violation) {
        let reader = random.within(2...3)
        let setting = Setting.membership(of: reader, chat: chat)
        guard chats[chat].kind != .direct, !frozen.contains(setting),
            max(blocks[reader][Self.owner], blocks[Self.owner][reader]) == .no
        else { return }
        let (id, user, leaves) = (
            chats[chat].id, people[reader].user, chats[chat].members[reader] != nil
        )
        let change: ChatRequest =
            leaves ? .remove(user, from: id, change: 0) : .add(user, to: id, change: 0)
        let answer = try ask(Request(change), by: Self.owner)
        // The retry of a removal after a change of leaders finds the reader gone already.
        let wasRepeated = leaves && answer.isUncertain && answer.response.status == 409
        if !wasRepeated { _ = try decode(answer.response) { $0 } }
        if answer.isUncertain { frozen.insert(setting) }
        try catchUp(with: chat)
        if !leaves { try accept(chat, by: reader) }
    }

    /// Accepts the chat request. A chat request would ring only once, and not count in the totals.
    mutating func accept(_ chat: Int, by reader: Int) throws(Violation) {
        try expect(Request("POST", chats[chat].path + "/accept"), by: reader)
    }

    // MARK: Imports

    mutating func createImportKey() throws(Violation) {
        importKey = Bytes("rk_" + Base64URL.encode(Bytes(String(repeating: "k", count: 32))))
        let hash = HexDigits.encode(SHA256.hash(importKey))
        let body: JSONValue = ["name": "importer", "hash": .text(hash), "may": ["import"]]
        _ = try decode(try call(Request("POST", "/admin/v1/keys", body).toAdminPort())) { $0 }
    }

    /// Imports a message. An import may move a member's read position, but never past an unread
    /// message.
    mutating func importMessage(into chat: Int, by reader: Int) throws(Violation) {
        let entry: JSONValue = [
            "source": .text("\(chats[chat].head)"), "kind": "message", "text": "text",
            "time": .integer(chats[chat].lastTime.milliseconds),
            "from": .text(people[reader].user.digits),
        ]
        let request = Request("POST", chats[chat].path + "/import", ["entries": [entry]])
        let began = world.wall
        _ = try decode(try call(request.with(importKey)), ImportAnswer.init(decoding:))
        // The import is refused if a late change of the timer has come between.
        chats[chat].drafts[CountedChat.importID] = CountedChat.Draft(author: reader, isImport: true)
        try catchUp(with: chat)
        guard chats[chat].drafts.removeValue(forKey: CountedChat.importID) == nil,
            let seq = chats[chat].messages.last?.seq
        else { return }
        let id = chats[chat].id
        cluster.hook.record.imported[id, default: []].append(seq)
        for member in chats[chat].readers {
            let row = try row(of: chat, for: member).row
            guard row.read >= seq else { continue }
            let (known, view) = (chats[chat], view(of: member, during: began...world.wall))
            // The import moves the position for all threads too if the member had read them all.
            let isPlain = known.members[member]?.allThreads.read.next == seq
            let passed = known.messages.first {
                (isPlain || $0.readScope == nil) && known.isUnread($0, in: view) == .yes
            }
            if let passed { throw wrong("an import has read \(passed.seq)", in: chat, for: member) }
            chats[chat].mark(seq, in: isPlain ? .everything : .withoutReplies, by: member)
            cluster.count(.positionsAfterImports)
        }
    }
}

extension JSONValue {
    static func number(of seq: SequenceNumber) -> JSONValue { .integer(Int64(seq.rawValue)) }
}
