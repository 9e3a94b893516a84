import Base
import ChatWire
import HTTPWire

/// An accepted message, with the acknowledgement that each retry must get too.
struct AcceptedPost {
    let request: Request
    let author: Int
    let receipt: SendReceipt
    let isCommit: Bool
}

/// Messages, their edits and deletions, and the chats' settings.
extension Correspondents {
    /// Sets the chat's `expire_s`. A delayed attempt of an earlier call may change it again, so the
    /// model takes the value from the chat's log.
    mutating func setExpiry(of chat: Int, to seconds: Int64) throws(Violation) {
        let request = Request("PATCH", chats[chat].path, ["expire_s": .integer(seconds)])
        let _: GroupEditAnswer = try decode(try ask(request, by: 0))
        try catchUp(with: chat)
    }

    @discardableResult
    mutating func sendMessage(to chat: Int) throws(Violation) -> SequenceNumber? {
        try write(KnownChat.Draft(author: someMember(of: chat), text: newMarker()), to: chat)
        return chats[chat].messages.last?.key
    }

    /// Replies to some message. If that message is itself a reply, the new one joins its thread.
    mutating func reply(in chat: Int) throws(Violation) {
        guard let other = someMessage(of: chat, where: { !$0.isDeleted }) else { return }
        var draft = KnownChat.Draft(author: someMember(of: chat), text: newMarker())
        draft.thread = other.draft.thread ?? other.seq
        try write(draft, to: chat)
    }

    /// Edits or deletes some message. It deletes no unexpired message with a file, because the file
    /// would then stay for its owner for a day.
    mutating func amend(_ kind: EntryKind, in chat: Int) throws(Violation) {
        let target = someMessage(of: chat) { [known = chats[chat], now = wall...wall] in
            !$0.isDeleted
                && (kind == .edit || $0.draft.file == nil
                    || known.duty(for: $0, during: now) == .hide)
        }
        guard let target else { return }
        let draft = KnownChat.Draft(
            kind: kind, author: target.draft.author, text: kind == .edit ? newMarker() : nil,
            target: target.seq)
        try write(draft, to: chat)
    }

    mutating func sendFile(to chat: Int) throws(Violation) {
        let author = someMember(of: chat)
        let file = try upload(by: author)
        try write(KnownChat.Draft(author: author, text: newMarker(), file: file), to: chat)
    }

    mutating func upload(by author: Int) throws(Violation) -> (id: String, content: ContentMarker) {
        let content = newMarker()
        let creation = Request(.file(.create(file: 0, size: content.bytes.count)))
        let id = (try decode(try ask(creation, by: author)) as UploadAnswer).attachment
        let chunk = Request(.putChunk(of: id, at: 0), body: content.bytes)
        let _: ChunkAnswer = try decode(try ask(chunk, by: author))
        return (id, content)
    }

    mutating func write(_ draft: KnownChat.Draft, to chat: Int) throws(Violation) {
        let (id, request) = prepare(draft, for: chat)
        let answer = try ask(request, by: draft.author)
        try catchUp(with: chat)
        let isInLog = chats[chat].drafts[id] == nil
        if !isInLog, mayRefuse(draft, in: chats[chat], answer) { return }
        let receipt: SendReceipt = try decode(answer)
        guard isInLog else {
            throw Violation("AcceptedIsNeverLost", "\(chats[chat].id):\(receipt.seq) is missing")
        }
        guard draft.kind == .message else { return }
        accepted.append(
            AcceptedPost(
                request: request, author: draft.author, receipt: receipt,
                isCommit: draft.epoch != nil))
    }

    /// Whether the draft may rightly be missing from the log. An expired message cannot be edited
    /// or deleted, and cannot begin a thread.
    private func mayRefuse(_ draft: KnownChat.Draft, in chat: KnownChat, _ answer: Answer) -> Bool {
        guard let seq = draft.target ?? draft.thread, let earlier = chat.messages[seq],
            draft.thread == nil || chat.replies(to: seq).isEmpty,
            answer.response.status >= 400 || draft.kind == .delete
        else { return false }
        return chat.duty(for: earlier, during: answer.times) != .show
    }

    /// Tells the model of the draft, and returns its request.
    mutating func prepare(_ draft: KnownChat.Draft, for chat: Int) -> (ClientMessageID, Request) {
        let id = ClientMessageID(time: wall, random: (random.next(), random.next()))
        chats[chat].drafts[id] = draft
        var body: JSONObject = ["client_id": .text("\(id)")]
        if let text = draft.text {
            let isSealed = chats[chat].isSealed
            body.set(isSealed ? "sealed" : "text", to: isSealed ? text.base64 : .string(text.bytes))
        }
        if let target = draft.target {
            body.set("op", to: .text(draft.kind.rawValue))
            body.set("seq", to: .integer(Int64(target.rawValue)))
        }
        if let first = draft.thread { body.set("thread", to: .integer(Int64(first.rawValue))) }
        if let file = draft.file ?? draft.tree { body.set("attachments", to: [.text(file.id)]) }
        if let epoch = draft.epoch { body.set("epoch", to: .integer(Int64(epoch))) }
        if let epoch = draft.inEpoch { body.set("in_epoch", to: .integer(Int64(epoch))) }
        if draft.isProposal { body.set("proposal", to: true) }
        if let info = draft.groupInfo { body.set("group_info", to: info.base64) }
        if let (person, content) = draft.welcome {
            let session = people[person].session
            let device: JSONValue = [
                "user": .text("\(session.user.rawValue)"),
                "device": .text("\(session.device.rawValue)"),
            ]
            body.set("welcomes", to: [["sealed": content.base64, "to": [device]]])
        }
        return (id, Request("POST", chats[chat].path + "/messages", .object(body)))
    }

    /// Retries one of the accepted posts. It must get its first acknowledgement, even if the
    /// message was purged meanwhile or the commit's epoch is over.
    mutating func repeatPost(among posts: [AcceptedPost]) throws(Violation) {
        guard !posts.isEmpty else { return }
        let post = random.choice(of: posts)
        try checkRepeat(try ask(post.request, by: post.author).response, of: post)
    }

    mutating func checkRepeat(_ response: HTTPResponse, of post: AcceptedPost) throws(Violation) {
        let again = response.status < 300 ? try decode(response, SendReceipt.init(decoding:)) : nil
        guard again?.seq == post.receipt.seq, again?.time == post.receipt.time else {
            throw Violation(
                "RepeatsGetFirstAnswer",
                "one attempt gets \(post.receipt.seq), another \(response.body.text ?? "")")
        }
        count(post.isCommit ? .repeatedCommits : .repeatedMessages)
    }
}
