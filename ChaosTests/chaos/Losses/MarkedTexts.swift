import Base
import ChatTypes
import ChatWire
import Configuration
import FaultTesting
import HTTPWire
import Settings
import SystemIO

/// A chat with texts and files that an erasure must remove. Each contains a mark, which is a unique
/// word. Nodes do not compress what they store, so a search of their files finds the marks.
struct MarkedTexts {
    /// The account to erase.
    let author: Person
    let writtenAt: WorldTime
    /// The account that stays, and deletes some of its messages.
    private let reader: Person
    private let chat: ChatID
    private let witness: Witness
    private var random: SeededRandom
    private var erased: [String] = []
    private var kept: [String] = []
    /// The entries with marks.
    private var positions: [SequenceNumber] = []
    private var attachments: [String] = []
    private var deletions: [SequenceNumber] = []
    private var isFlushed = false

    private var run: PlanRun { witness.run }
    /// The input of the `erase` call.
    var marks: JSONValue {
        [
            "erased": .array(erased.map(JSONValue.text)), "kept": .array(kept.map(JSONValue.text)),
            "sealed": .bool(isFlushed),
        ]
    }

    init(_ run: PlanRun, random: SeededRandom) throws(ChaosFailure) {
        witness = Witness(run: run)
        (self.random, writtenAt) = (random, run.now)
        (author, reader) = (try witness.register(), try witness.register())
        chat = try witness.createChat(of: reader, with: [author])
        try write()
    }

    // MARK: Writing

    /// Writes a message, an edited message and a file as the author. As the reader, it writes an
    /// edited message to delete later, and a message to keep.
    mutating func write() throws(ChaosFailure) {
        try post(text(\.erased), as: author)
        let edited = try post(text(\.erased), as: author)
        try post(text(\.erased), Amendment(.edit, of: edited), as: author)
        let file = try witness.upload(Bytes(text(\.erased)), as: author)
        var draft = witness.draft("a file")
        draft.attachments = [file]
        _ = try witness.required(try witness.send(draft, to: chat, as: author))
        attachments.append(file)
        let deleted = try post(text(\.erased), as: reader)
        try post(text(\.kept), as: reader)
        try post(text(\.erased), Amendment(.edit, of: deleted), as: reader)
        deletions.append(deleted)
    }

    /// Fills the chat until its group flushes what was written so far, and waits for the history
    /// file.
    mutating func flushHistory() throws(ChaosFailure) {
        let size = min(run.plan.sealBytes / 2, Limits.textScalarsMaximum)
        for _ in 0...run.plan.sealBytes / size {
            let filler = witness.draft(String(repeating: "x", count: size))
            _ = try witness.required(try witness.send(filler, to: chat, as: reader))
        }
        isFlushed = true
        let end = SystemClock.instant() + .seconds(20)
        while SystemClock.instant() < end {
            let files = try Self.files(with: erased, in: run).values.joined()
            if files.contains(where: { $0.split(separator: "/")[1].hasPrefix("history-") }) {
                return
            }
            try run.turns.pause(.milliseconds(300))
        }
    }

    func deleteMessages() throws(ChaosFailure) {
        let reader = try newSession()
        for target in deletions {
            let draft = witness.draft("", Amendment(.delete, of: target))
            _ = try witness.required(try witness.send(draft, to: chat, as: reader))
        }
    }

    /// A restore, or new secrets, may have ended the reader's token.
    private func newSession() throws(ChaosFailure) -> Person {
        try witness.required(try witness.logIn(reader.name))
    }

    /// A text with a new mark. The mark appears three times, so that one copy stays whole if the
    /// text crosses the border of a sector or a block.
    private mutating func text(_ list: WritableKeyPath<MarkedTexts, [String]>) -> String {
        let mark = "mark" + HexDigits.encode(random.next())
        self[keyPath: list].append(mark)
        return "\(mark) \(mark) \(mark)"
    }

    @discardableResult
    private mutating func post(
        _ text: String, _ amendment: Amendment? = nil, as account: Person
    ) throws(ChaosFailure) -> SequenceNumber {
        let draft = witness.draft(text, amendment)
        let seq = try witness.required(try witness.send(draft, to: chat, as: account))
        positions.append(seq)
        return seq
    }

    // MARK: Searching

    /// Whether a file has an erased text.
    func areOnDisk(except absent: [NodeID]) throws(ChaosFailure) -> Bool {
        try Self.files(with: erased, in: run).values.joined().contains { place in
            !absent.contains { place.hasPrefix("\($0)/") }
        }
    }

    /// Records where the marks are.
    func search(_ stage: LossCall.SearchStage) throws(ChaosFailure) {
        let reader = try newSession()
        let index = run.begin(.search, key: author.name, .text(stage.rawValue))
        let answers = try self.answers(to: reader)
        let files = stage == .erased ? [:] : try Self.files(with: erased + kept, in: run)
        var output = JSONObject()
        for mark in erased + kept {
            let isAnswered = answers.contains { $0.has(mark) }
            let places = (isAnswered ? [LossCall.answers] : []) + (files[mark] ?? [])
            output.set(mark, to: .array(places.map(JSONValue.text)))
        }
        run.complete(index, as: .ok, .object(output))
    }

    /// What the reader gets from pages, downloads, the list of chats and a search.
    private func answers(to reader: Person) throws(ChaosFailure) -> [Bytes] {
        let pages = positions.map {
            APIRoute.messages(chat, .after(SequenceNumber($0.rawValue - 1)), limit: 1)
        }
        let searches = erased.suffix(6).map {
            APIRoute("GET", Bytes("/v1/search?chat=\(chat.digits)&q=\($0)"))
        }
        var bodies: [Bytes] = []
        for route in pages + attachments.map(APIRoute.attachment) + searches
            + [.chats(cursor: nil, limit: 10)]
        {
            let response = try witness.ask(reader.call(route))
            guard [200, 404].contains(response.status) else {
                throw .answered("\(route.target.text ?? "") was refused with \(response.status)")
            }
            bodies.append(response.body)
        }
        return bodies
    }

    /// The files of the cluster's nodes that have each mark, such as `n1/wal-…`.
    private static func files(with marks: [String], in run: PlanRun) throws(ChaosFailure)
        -> [String: [String]]
    {
        var places: [String: [String]] = [:]
        try run.readDataFiles { node, name, content in
            for mark in marks where content.has(mark) {
                places[mark, default: []].append("\(node.id)/\(name)")
            }
        }
        return places
    }
}

extension FaultPlan {
    var sealBytes: Int {
        settings.last { $0.key.name == "sealBytes" }.map { Int($0.value) }
            ?? ReplicaSettings().sealBytes
    }
}
