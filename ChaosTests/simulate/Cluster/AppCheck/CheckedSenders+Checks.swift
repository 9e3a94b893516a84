import Base
import ChatWire
import FaultTesting
import HTTPWire
import Settings

extension CheckedSenders {
    /// Checks that the stored posts have kept their order in each chat.
    ///
    /// - Parameter posts: posts of one sender, in the order in which they were sent.
    mutating func checkOrder(of posts: [Int]) throws(Violation) {
        for chat in chats {
            let stored = posts.map { sent[$0] }.filter { $0.chat == chat && $0.seq != nil }
            for (earlier, later) in zip(stored, stored.dropFirst()) {
                cluster.tally.count("AcceptedIsInOrder")
                guard earlier.seq ?? .zero < later.seq ?? .zero else {
                    throw Violation(
                        "AcceptedIsInOrder", "\(later.text) has overtaken \(earlier.text)")
                }
                count(.checkedPairsInOrder)
            }
        }
    }

    /// Sends a stored post again over HTTP, to any node. It must get the same acknowledgement, and
    /// the app must not be asked again.
    mutating func checkRepeat(of index: Int) throws(Violation) {
        let post = sent[index]
        let askedCount = cluster.app.answers[post.text]?.count
        let request = Request(.post(post.draft, to: post.chat, send: 0))
        let response = try call(request, as: people[post.sender])
        let receipt = try decode(response, SendReceipt.init(decoding:))
        cluster.tally.count("AcceptedIsThereOnce")
        guard post.fate == .stored(at: receipt.seq, isChanged: receipt.isChanged) else {
            throw Violation("AcceptedIsThereOnce", "\(post.text) was \(post.fate), then \(receipt)")
        }
        if post.attemptsCount <= 1 { cluster.tally.count("RepeatsAreNotChecked") }
        // An earlier attempt may still be on its way to the app.
        guard post.attemptsCount > 1 || cluster.app.answers[post.text]?.count == askedCount else {
            throw Violation("RepeatsAreNotChecked", "the app has seen the repeat of \(post.text)")
        }
        count(.checkedRepeats)
    }

    mutating func checkLog(of chat: ChatID) throws(Violation) {
        let entries = try log(of: chat)
        for post in sent where post.chat == chat {
            let found = entries.filter { $0.clientID == post.draft.clientID }
            cluster.tally.count("AcceptedIsThereOnce")
            guard found.count <= 1, post.seq == nil || post.seq == found.first?.seq else {
                throw Violation(
                    "AcceptedIsThereOnce",
                    "\(post.text) was \(post.fate), is at \(found.map(\.seq))")
            }
            if let entry = found.first {
                try check(entry, of: post)
            } else if let answer = cluster.app.answers[post.text]?.last {
                count(answer == .refuse ? .refusedByCheck : .heldByFailedCheck)
            }
        }
    }

    private mutating func log(of chat: ChatID) throws(Violation) -> [EntryFrame] {
        var entries: [EntryFrame] = []
        while true {
            let target = "/v1/chats/\(chat.digits)/messages?limit=200&after=\(entries.count)"
            let response = try call(Request("GET", target), as: people[0])
            let page = try decode(response, EntryPage.init(decoding:))
            guard !page.entries.isEmpty else { return entries }
            entries += page.entries
        }
    }

    /// Checks that one of the app's answers allows the entry as it was published.
    private mutating func check(_ entry: EntryFrame, of post: Sent) throws(Violation) {
        let answers = cluster.app.answers[post.text] ?? []
        var allowed: [(text: String, isChanged: Bool, case: CheckedCase)] = []
        if answers.contains(.accept) { allowed.append((post.text, false, .acceptedByCheck)) }
        if answers.contains(.change) {
            allowed.append((SimulatedApp.changed(post.text), true, .changedByCheck))
        }
        if answers.contains(.fail), onFailure == .accept {
            allowed.append((post.text, false, .passedByFailedCheck))
        }
        // An edited message shows the text of its edit, whose own entry is checked too.
        let match = allowed.first {
            entry.edited != nil || (entry.text, entry.isChanged) == (Bytes($0.text), $0.isChanged)
        }
        cluster.tally.count("RefusedIsNeverPublished")
        guard let match else {
            throw Violation(
                "RefusedIsNeverPublished",
                "\(post.text) is published as \(entry.text?.text ?? "") at \(entry.seq),"
                    + " but the app has answered \(answers)")
        }
        guard entry.edited == nil else { return }
        if case .stored(_, let isChanged) = post.fate, isChanged != entry.isChanged {
            throw Violation("AcceptedIsThereOnce", "the receipt of \(post.text) has a wrong mark")
        }
        count(match.case)
        if post.isEdit { count(.checkedEdits) }
    }

    private mutating func count(_ reached: CheckedCase) { cluster.count(reached) }
}
