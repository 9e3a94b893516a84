internal import Base
internal import ChatTypes
internal import MessageWire
internal import Settings

// The rules of sealed chats, which are end-to-end encrypted with MLS (RFC 9420). The chat cannot
// read MLS messages, but it puts the MLS commits in one order. Its epoch is its number of commits.
// A commit names that number in `epoch`, and another message may name it in `inEpoch`. Only a
// commit can carry welcomes and a GroupInfo, with which devices join.
//
// A chat is sealed from its creation on, so no plain text can get in first.
//
// A commit may name a proposal by its hash, so a device that lacks the proposal fails at that
// commit and at all later ones. Commits and proposals therefore have no `Lifetime`. That one fact
// keeps them out of expiry, retention, counts, previews and notifications, and lets no amendment or
// thread refer to them.
//
// An entry does not store `inEpoch`, since its position among the commits gives the epoch. A large
// commit may use the space that a command has for welcomes, so that the largest command does not
// grow.
//
// The ratchet tree is an attachment of its commit. Keeping only the newest tree would not be
// enough, because a welcome needs the tree of its own epoch, however late its device wakes. So a
// commit's attachments have an endless lifetime, and end when `Commits` drops the commit's last
// position. A welcome is kept until its device is removed, so the tree of each adding commit stays
// that long unless its sender deletes it. The gateway lets a commit name only its sender's uploads,
// or a member could keep the files of others past a retention.
extension ChatState {
    var takesOnlyCiphertext: Bool { groupRules?.read { $0.settings.isSealed } ?? false }

    /// Why the content of a message or an edit does not fit this kind of chat.
    func refusalOfContent(in post: Post, under rules: MessageRules) -> MessageRefusal? {
        let extras = post.extras
        guard takesOnlyCiphertext else {
            return extras?.ciphertext == nil ? nil : .invalidField("sealed")
        }
        guard let extras, let ciphertext = extras.ciphertext, post.body.text.isEmpty,
            extras.data == nil, extras.type == nil
        else { return .invalidField("text") }
        let admitsDevices = !ciphertext.welcomes.isEmpty || ciphertext.groupInfo != nil
        let count = rare.commits.count
        // Only an MLS commit has an `epoch`. The `else` branch handles messages, edits and MLS
        // proposals.
        guard let epoch = ciphertext.epoch else {
            guard !admitsDevices else { return .invalidField("welcomes") }
            let fitsProposal =
                post.body.isPlain && extras.target == nil && ciphertext.inEpoch != nil
            guard fitsProposal || !ciphertext.isProposal else { return .invalidField("proposal") }
            if isPlanted(.oldEpochAccepted) { return nil }
            let isInEpoch = (ciphertext.inEpoch ?? count) == count
            return isInEpoch ? nil : .notInEpoch(commitsCount: count)
        }
        var body = post.body
        // A commit that admits devices may have attachments, such as the ratchet tree.
        if rules.has(.commitAttachments), admitsDevices { body.attachments = [] }
        guard body.isPlain, extras.target == nil, ciphertext.inEpoch == nil, !ciphertext.isProposal
        else { return .invalidField("epoch") }
        var isNext = epoch == count
        if isPlanted(.staleCommitAccepted), epoch &+ 1 == count { isNext = true }
        guard isNext else { return .wrongEpoch(commitsCount: count) }
        let recipients = ciphertext.welcomes.flatMap(\.recipients)
        let areMembers = recipients.allSatisfy { memberIndex(of: $0.user) != nil }
        return areMembers ? nil : .invalidField("welcomes")
    }

    /// Records the newest entry in `Commits`, if it is an MLS commit.
    mutating func recordCommit(in post: Post, under rules: MessageRules) {
        guard let commit = post.extras?.ciphertext, commit.epoch != nil else { return }
        // Before format 4, the rules do not record who has sent an MLS commit.
        var knowsSenders = rules.has(.commitSenders)
        if isPlanted(.junkDisplacesWelcomes) { knowsSenders = false }
        rare.commits.add(
            commit, at: head, by: knowsSenders ? post.sender : Commits.unknownSender,
            hasFiles: !post.body.attachments.isEmpty)
    }
}

extension MessageMachine {
    /// Releases the attachments, such as ratchet trees, of the MLS commits whose welcomes and
    /// GroupInfo the chat no longer keeps.
    ///
    /// `partition` and `slot` locate the chat among those that commands have touched since the last
    /// flush.
    mutating func releaseFilesOfCommits(_ partition: Int, _ slot: Int) {
        let (chat, released) = chats.open[partition].chats.read(at: slot) {
            ($0.chat, $0.storedRare?.read { $0.commits.released } ?? [])
        }
        guard !released.isEmpty else { return }
        for seq in released { uses.remove(seq, in: chat) }
        chats.open[partition].chats[slot].rare.commits.forgetReleased()
    }
}
