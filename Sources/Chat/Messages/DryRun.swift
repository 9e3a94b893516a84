internal import Base
internal import ChatTypes
internal import MessageWire

/// Finds out what the state machine would answer to a post, and changes nothing. A post is the
/// command that adds a message, an edit, a deletion, a reaction or a pin. An app's server can check
/// each message before it is added. A gateway does this dry run first, so that the app is asked
/// only about posts that the chat would accept.
struct DryRun: EntryReading {
    fileprivate let post: Post
    fileprivate let chat: ChatState
    fileprivate let rules: MessageRules
    /// The log time that the post would get.
    fileprivate let time: WallTime
    /// What must be read in history files to judge the post, for example whether it is a retry. The
    /// result is called its findings.
    fileprivate let lookup: Lookup

    /// Whether the event loop may answer this itself, if no history file is needed. A search for a
    /// client id goes to a worker thread.
    var isQuick: Bool { lookup.searches.isEmpty }

    func answer(_ load: ChunkLoader) throws(FlushedPlace) -> MessageAnswer {
        let findings = try lookup.allFindings(load)
        return .dryRun(
            post.extras?.amendment == nil
                ? replyToMessage(knowing: findings) : replyToAmendment(knowing: findings))
    }

    /// The checks of `ChatState.post`, in their order. Nil if the message passes.
    private func replyToMessage(knowing findings: Findings) -> MessageReply? {
        guard let member = chat.memberIndex(of: post.sender) else { return .refused(.notFound) }
        if let outcome = chat.outcome(ofIDIn: post, at: time, knowing: findings) {
            return outcome.reply
        }
        do throws(MessageRefusal) {
            _ = try chat.check(post, by: member, at: time, under: rules, knowing: findings)
            return nil
        } catch {
            return .refused(error)
        }
    }

    /// The checks of `ChatState.amend`, in their order. Nil if the edit, deletion, reaction or pin
    /// passes.
    private func replyToAmendment(knowing findings: Findings) -> MessageReply? {
        guard let member = chat.memberIndex(of: post.sender),
            var amending = chat.amending(post, by: member, under: rules, knowing: findings)
        else { return .refused(.notFound) }
        if let outcome = chat.outcome(ofIDIn: post, at: time, knowing: findings) {
            return outcome.reply
        }
        if let refusal = chat.refusal(of: amending, in: post, by: member, at: time, rules) {
            return .refused(refusal)
        }
        return chat.check(&amending, under: rules)
    }
}

extension MessageMachine {
    /// Nil if the chat does not exist.
    func dryRun(of post: Post) -> DryRun? {
        guard let chat = chats.asOpened(post.chat) else { return nil }
        var (post, rules, lookup) = (post, rules, Lookup(command: Bytes()))
        // `seen` only moves the read position, and never causes a refusal. `follows` demands that
        // the sender's previous message is in the chat, but the app may still be checking that one.
        (post.follows, post.seen) = (nil, nil)
        // Likewise, the MLS commit that begins the post's epoch may still be on its way.
        if let epoch = post.extras?.ciphertext?.inEpoch {
            post.extras?.ciphertext?.inEpoch = min(epoch, chat.rare.commits.count)
        }
        rules.expiry = chats.expiry
        plan(post, at: chats.queryTime, in: &lookup)
        return DryRun(post: post, chat: chat, rules: rules, time: chats.queryTime, lookup: lookup)
    }
}
