import AdminWire
import Base
import ChatWire
import FaultTesting
import HTTPWire

/// Three users who upload, download and delete attachments, and an operator who moves them into a
/// bucket. A file is cold when only the bucket has it.
///
/// `run` is called twice: during the faults, and for the ending, once the usual checks have passed.
///
/// The simulator makes the admin calls itself, so it does not run the code of `clusterctl`.
///
/// - *ColdPartsAreInBucket*: Each cold part has an intact object, unless a recovery has undone its
///   deletion, or a lifecycle rule has taken the object.
/// - *SnapshotKeepsParts*: A node removes no part that the snapshots would need after a power cut
///   at that moment.
/// - *OnlyOwnerChangesPrefix*: Only the cluster that has written `owner` writes or deletes objects.
/// - *OnlyDoomedIsDeleted*: A node deletes only objects that an applied command has marked as
///   pending deletion.
/// - *EndedFilesLeaveBucket*: After the faults, no deleted, expired or erased file keeps an object.
/// - *FilesAreWhole*: A download gives the right bytes or an error. A living file never gets 404,
///   and a cold one gets 503 in an outage.
/// - *BucketCostsOnlyColdFiles*: In an outage, sends, uploads, downloads of new files and `/readyz`
///   succeed.
/// - *LastCopyStays*: A node removes a living part only while the bucket or another disk has it.
///   When `off` is done, a disk has it.
/// - *DoubtKeepsFiles*: No file turns cold while an expiry is announced, or while a lifecycle rule
///   has taken the objects of its group.
/// - *LostFileCostsItself*: A part that no running node has does not stop the copying.
/// - *OldFilesLeaveDisks*: After the faults, all parts turn cold and leave all disks.
/// - *BackupsOpen*: A backup gets each cold part, also of a file that is deleted meanwhile.
/// - *OperatorIsTold*: An outage, a wrong owner or a lifecycle rule causes the problem
///   `bucket_failing`. An expiry makes it critical.
struct ColdFiles: Caller {
    struct File {
        enum State {
            case living
            /// The file expires soon, or its owner has been erased. Downloads may still succeed.
            case ending
            case ended
            /// A loss of data may have undone its upload or its deletion.
            case uncertain
        }

        let id: AttachmentID
        let owner: Int
        let content: Bytes
        var state = State.living
    }

    /// The checkers that still hold after a loss of data.
    static let lastingCheckers = [
        "OnlyOwnerChangesPrefix", "OnlyDoomedIsDeleted", "SnapshotKeepsParts",
    ]

    var world: Simulation
    var random: SeededRandom
    /// The three users. The first one makes all downloads.
    var people: [Person] = []
    var files: [File] = []
    var lastingChat = ChatID(0)
    private var expiringChat = ChatID(0)
    var address = "s3://simulated/first"
    /// Whether the bucket's objects may differ from what the groups expect, until `bucket check`
    /// repairs them.
    var needsCheck = false
    private var hasOrderedOff = false

    /// Shorter than the timeout of other clients, because one slow call holds up all these users.
    let answerTimeout = Nanoseconds.second

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 52)
        self.world = world
    }

    mutating func chooseNode() -> Int { chooseServingNode() }

    mutating func run() throws(Violation) {
        guard world.phase == .faults else { return try runEnding() }
        world.isHeld = true
        defer { world.isHeld = false }
        try prepare()
        let togglesBucket = !cluster.plan.goesBack && random.chance(0.35)
        while world.phase == .faults, step() {
            if random.chance(0.15) { drawBucketFaults() }
            if togglesBucket, random.chance(0.1) { toggleBucket() }
            try act()
            pass(nanoseconds: random.delay(around: 100 * Nanoseconds.millisecond))
        }
        if hasOrderedOff { try turnOffAndOn() }
        setBucketFaults([])
    }

    /// Creates the users, chats and first files, and turns the bucket on. Nodes fail only
    /// afterwards, so that their faults meet files on their way into the bucket.
    private mutating func prepare() throws(Violation) {
        cluster.quietUntil = WorldTime(nanoseconds: .max)
        world.awaitUsers()
        for number in 0..<3 { people.append(try register("uploader-\(number)")) }
        (lastingChat, expiringChat) = (try createChat(), try createChat())
        try perform(Request("PATCH", "/v1/chats/\(expiringChat.digits)", ["expire_s": 3]), by: 0)
        for owner in people.indices { try sendFile(by: owner) }
        setBucketFaults(SimulatedBucket.Fault.allCases, probability: 0.05)
        try turnOn()
        cluster.quietUntil = cluster.now
    }

    private mutating func createChat() throws(Violation) -> ChatID {
        let request = Request.createGroup(with: people.dropFirst().map(\.user))
        return try decode(try call(request, as: people[0]), ConversationAnswer.init(decoding:)).chat
    }

    private mutating func act() throws(Violation) {
        // The first file lives through the whole run.
        let living = files.indices.dropFirst().filter { files[$0].state == .living }
        let late = cluster.bucket.lateChanges.compactMap(\.request.writtenPart?.attachment)
        // Prefers to delete a file whose write will land late. Its object then reappears after the
        // first deletion, which tests the second one.
        if let file = living.first(where: { late.contains(files[$0].id) }) {
            return try delete(file)
        }
        switch random.below(40) {
        case 0..<10: try sendFile(by: random.below(people.count))
        case 10..<12: try sendExpiringFile()
        case 12..<16: if !living.isEmpty { try delete(random.choice(of: living)) }
        case 16: if people.count == 3 { try eraseLastPerson() }
        case 17: if !cluster.plan.goesBack { moveReplica() }
        default:
            let (file, node) = (random.choice(of: files), chooseNode())
            try judge(attempt([(download(of: file), node)])[0], for: file)
        }
    }

    /// Orders `bucket on` or `off` without waiting, so the orders race with each other, and faults
    /// may leave them half done.
    private mutating func toggleBucket() {
        let isOn = hasOrderedOff && random.chance(0.8)
        cluster.recordLine("operator orders bucket \(isOn ? "on" : "off")")
        send(isOn ? orderOn : Request(AdminRoutes.bucketOff()))
        hasOrderedOff = true
    }

    // MARK: The bucket's faults

    private mutating func drawBucketFaults() {
        let kinds = random.shuffled(SimulatedBucket.Fault.allCases).prefix(random.below(4))
        setBucketFaults(Array(kinds), probability: random.choice(of: [0.1, 0.3, 0.3, 1]))
    }

    mutating func setBucketFaults(_ kinds: [SimulatedBucket.Fault], probability: Double = 1) {
        cluster.recordLine(
            "bucket: faults \(kinds.map { "\($0)" }) with probability \(probability)")
        cluster.bucket.faults = (kinds, probability)
    }

    // MARK: Files

    @discardableResult
    private mutating func perform(_ request: Request, by person: Int) throws(Violation)
        -> HTTPResponse
    {
        let response = try call(request, as: people[person])
        _ = try decode(response) { $0 }
        return response
    }

    static func creation(ofBytes count: Int) -> Request {
        Request("POST", "/v1/attachments", ["name": "file", "size": .integer(Int64(count))])
    }

    /// Uploads one or two parts. Returns the file's place in `files`.
    private mutating func upload(by owner: Int) throws(Violation) -> Int {
        let chunkBytes = 400
        let content = Bytes((0...random.below(600)).map { _ in UInt8(random.below(256)) })
        let created = try perform(Self.creation(ofBytes: content.count), by: owner)
        let text = try decode(created, UploadAnswer.init(decoding:)).attachment
        guard let id = AttachmentID(text: text) else {
            throw Violation("AnswersAreWellFormed", "an upload has the id \(text)")
        }
        for offset in stride(from: 0, to: content.count, by: chunkBytes) {
            let chunk = content.slice(offset..<min(offset + chunkBytes, content.count))
            try perform(Request(.putChunk(of: text, at: offset), body: chunk), by: owner)
        }
        files.append(File(id: id, owner: owner, content: content))
        return files.count - 1
    }

    private mutating func message(with file: Int, to chat: ChatID) -> Request {
        let id = ClientMessageID(time: world.wall, random: (random.next(), random.next()))
        let body: JSONValue = [
            "client_id": .text("\(id)"), "text": "a file",
            "attachments": [.text(files[file].id.text)],
        ]
        return Request("POST", "/v1/chats/\(chat.digits)/messages", body)
    }

    /// Returns the file's place in `files`.
    @discardableResult
    mutating func sendFile(by owner: Int) throws(Violation) -> Int {
        let file = try upload(by: owner)
        try perform(message(with: file, to: lastingChat), by: owner)
        return file
    }

    private mutating func sendExpiringFile() throws(Violation) {
        let file = try upload(by: 0)
        let request = message(with: file, to: expiringChat).with(people[0].session.token)
        let (response, isUncertain) = try callUntilAnswered(request)
        // A late copy of an unanswered attempt may attach the file again after its expiry, which
        // keeps the file for a day. So such a file is deleted instead.
        guard !isUncertain else { return try delete(file) }
        _ = try decode(response) { $0 }
        files[file].state = .ending
    }

    mutating func delete(_ file: Int) throws(Violation) {
        try perform(
            Request("DELETE", "/v1/attachments/\(files[file].id.text)"), by: files[file].owner)
        files[file].state = .ended
    }

    mutating func eraseLastPerson() throws(Violation) {
        let order = AdminRoutes.changeUser(.id(people.removeLast().user), AccountChange(.erase))
        _ = try decode(try call(Request(order))) { $0 }
        for file in files.indices
        where files[file].owner == people.count && files[file].state == .living {
            files[file].state = .ending
        }
    }

    // MARK: Downloads

    func download(of file: File) -> Request {
        Request(.attachment(file.id.text)).with(people[0].session.token)
    }

    func hasBeenCold(_ file: File) -> Bool {
        cluster.bucketWatch.cooled.contains { $0.attachment == file.id }
    }

    /// Checks *FilesAreWhole* for a download.
    ///
    /// - Parameter response: nil if it has not come, or has ended early.
    mutating func judge(_ response: HTTPResponse?, for file: File) throws(Violation) {
        cluster.recordLine("download of \(file.id.text) -> \(response?.status ?? 0)")
        let isCold = hasBeenCold(file)
        guard let response, response.isDefinite else {
            if isCold { cluster.count(.coldDownloadsFailed) }
            return
        }
        cluster.tally.count("FilesAreWhole")
        if response.status == 404, file.state != .living { return }
        guard response.status == 200, file.state != .ended else {
            let text = "the \(file.state) file \(file.id.text) gets \(response.status)"
            throw Violation("FilesAreWhole", text)
        }
        guard response.body == file.content else {
            throw Violation("FilesAreWhole", "\(file.id.text) has other bytes")
        }
        if isCold { cluster.count(.coldDownloads) }
    }

    mutating func downloadAll() throws(Violation) {
        for file in files { try judge(try call(download(of: file)), for: file) }
    }
}
