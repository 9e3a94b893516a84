internal import Base
internal import ChatTypes
internal import MessageWire
internal import Settings

/// How many MLS commits an end-to-end encrypted chat has, and which of them carry a welcome or a
/// GroupInfo. Devices fetch these to join the MLS group.
///
/// Any member can send junk in a welcome or a GroupInfo, and the chat cannot tell. So one sender
/// may fill only half of each list of them, and cannot push out the newest ones of other members.
///
/// A list for each sender would also stop several members together, but would let that state grow
/// with the square of the members.
struct Commits: Sendable {
    /// Where one welcome or GroupInfo is: in the entry of the commit at `seq`.
    private struct Place: Sendable {
        /// The device that the welcome is for; 0 for a GroupInfo.
        let device: DeviceID
        let seq: SequenceNumber
        let sender: UserID
    }

    /// Before format 4, senders are not recorded, and all commits count as those of this sender.
    static let unknownSender = UserID(0)

    /// The most welcomes from one sender for one device. One would not be enough, because the
    /// newest may belong to a commit that clients reject.
    private static let deviceWelcomesMaximum = 3
    /// The most welcomes from one sender for all devices of a member. The message group does not
    /// know which devices exist, so it needs this second limit. The `+ 1` leaves room for one
    /// commit that names only invented devices.
    private static let userWelcomesMaximum =
        (deviceWelcomesMaximum + 1) * CommitWelcome.userDevicesMaximum
    /// The most GroupInfos from one sender. Only that of the last valid commit is of use.
    private static let groupInfosMaximum = 1

    private(set) var count: UInt64 = 0
    /// The welcomes for each member, the oldest first.
    private var welcomes = SortedMap<UserID, [Place]>()
    /// The oldest first.
    private var groupInfos: [Place] = []
    /// The commits whose attachments the chat keeps, each with the number of `Place`s that refer to
    /// it. Without these reference counts, each command would search up to a million places.
    private var withFiles = SortedMap<SequenceNumber, Int>()
    /// The commits that have just left `withFiles`, and whose attachments the state machine must
    /// release. Empty between commands.
    private(set) var released: [SequenceNumber] = []

    init() {}

    mutating func add(
        _ commit: Ciphertext, at seq: SequenceNumber, by sender: UserID, hasFiles: Bool
    ) {
        count &+= 1
        // The extra count keeps this commit from being released before all its places are added.
        if hasFiles { withFiles[seq] = 1 }
        for recipient in commit.welcomes.lazy.flatMap(\.recipients) {
            var places = welcomes[recipient.user] ?? []
            let isForDevice = { (place: Place) in place.device == recipient.device }
            if places.last(where: isForDevice)?.seq == seq { continue }
            makeRoom(in: &places, for: sender, Self.deviceWelcomesMaximum, among: isForDevice)
            makeRoom(in: &places, for: sender, Self.userWelcomesMaximum)
            places.append(Place(device: recipient.device, seq: seq, sender: sender))
            welcomes[recipient.user] = places
            countPlace(of: seq)
        }
        if commit.groupInfo != nil {
            var places = groupInfos
            makeRoom(in: &places, for: sender, Self.groupInfosMaximum)
            groupInfos = places + [Place(device: DeviceID(0), seq: seq, sender: sender)]
            countPlace(of: seq)
        }
        uncountPlace(of: seq)
    }

    /// Drops the sender's oldest place if the sender has `maximum`, or else the oldest of all if
    /// there are twice as many.
    private mutating func makeRoom(
        in places: inout [Place], for sender: UserID, _ maximum: Int,
        among counts: (Place) -> Bool = { _ in true }
    ) {
        let all = places.indices.filter { counts(places[$0]) }
        let own = all.filter { places[$0].sender == sender }
        if own.count >= maximum {
            uncountPlace(of: places.remove(at: own[0]).seq)
        } else if all.count >= 2 * maximum {
            uncountPlace(of: places.remove(at: all[0]).seq)
        }
    }

    private mutating func countPlace(of seq: SequenceNumber) {
        if let count = withFiles[seq] { withFiles[seq] = count + 1 }
    }

    private mutating func uncountPlace(of seq: SequenceNumber) {
        guard let count = withFiles[seq] else { return }
        var isLast = count == 1
        if isPlanted(.welcomeLosesFiles) { isLast = true }
        withFiles[seq] = isLast ? nil : count - 1
        if isLast { released.append(seq) }
    }

    /// - Parameter devices: nil for all of the user's devices.
    mutating func forgetWelcomes(for user: UserID, on devices: [DeviceID]? = nil) {
        var kept: [Place] = []
        for place in welcomes[user] ?? [] {
            if devices?.contains(place.device) ?? true {
                uncountPlace(of: place.seq)
            } else {
                kept.append(place)
            }
        }
        welcomes[user] = kept.isEmpty ? nil : kept
    }

    mutating func forgetReleased() { released = [] }

    /// The commits with a welcome for the device, the newest first.
    func welcoming(_ recipient: CommitWelcome.Recipient) -> [SequenceNumber] {
        (welcomes[recipient.user] ?? []).reversed().filter { $0.device == recipient.device }
            .map(\.seq)
    }

    /// The commits with a GroupInfo, the newest first.
    var withGroupInfo: [SequenceNumber] { groupInfos.reversed().map(\.seq) }

    /// Stops the process unless the counts of `withFiles` follow from the places.
    func checkInvariants() {
        invariant(released.isEmpty, "the commits \(released) keep needless attachments")
        // Used only for lookups, so its order does not matter.
        var counts: [SequenceNumber: Int] = [:]
        for place in allPlaces { counts[place.seq, default: 0] += 1 }
        for (seq, count) in withFiles {
            invariant(counts[seq] == count, "\(seq) has \(counts[seq] ?? 0) places, not \(count)")
        }
    }

    private var allPlaces: [Place] { welcomes.values.flatMap(\.self) + groupInfos }
}

extension Commits: ByteCodable {
    /// This bit in the count of welcomes says that senders and attachments are stored too. Chats of
    /// format 3 thus keep their bytes.
    private static let sendersBit: UInt64 = 1 << 32

    func encode(into writer: inout ByteWriter) {
        let hasSenders =
            !groupInfos.isEmpty || !withFiles.isEmpty
            || welcomes.values.contains { $0.contains { $0.sender != Self.unknownSender } }
        let placesCount = UInt64(welcomes.values.reduce(0) { $0 + $1.count })
        writer.writeVarint(count)
        writer.writeVarint(placesCount | (hasSenders ? Self.sendersBit : 0))
        for (user, places) in welcomes {
            for place in places {
                writer.writeVarint(user.rawValue)
                writer.writeVarint(place.device.rawValue)
                writer.writeVarint(place.seq.rawValue)
                if hasSenders { writer.writeVarint(place.sender.rawValue) }
            }
        }
        guard hasSenders else { return }
        writer.writeList(groupInfos) { $0.write($1.seq, $1.sender) }
        writer.write(list: withFiles.keys)
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        count = try reader.readVarint()
        let word = try reader.readVarint(upTo: Self.sendersBit << 1 - 1)
        let hasSenders = word & Self.sendersBit != 0
        for _ in 0..<word & ~Self.sendersBit {
            let (user, device) = (try reader.readVarint(), try reader.readVarint())
            let place = Place(
                device: DeviceID(device), seq: SequenceNumber(try reader.readVarint()),
                sender: hasSenders ? UserID(try reader.readVarint()) : Self.unknownSender)
            welcomes[UserID(user), default: []].append(place)
        }
        guard hasSenders else { return }
        groupInfos = try reader.readList { (reader) throws(DecodeFailure) in
            Place(device: DeviceID(0), seq: try reader.read(), sender: try reader.read())
        }
        let filed: [SequenceNumber] = try reader.readList()
        for seq in filed { withFiles[seq] = 0 }
        for place in filed.isEmpty ? [] : allPlaces { countPlace(of: place.seq) }
    }
}

/// Reads the welcomes for one device, or the GroupInfos, from the entries of their commits. `load`
/// reads from the history files. If an entry cannot be read, the error says where it is stored.
struct WelcomesReading: EntryReading {
    let history: ChatHistory
    /// Nil for the GroupInfos.
    let recipient: CommitWelcome.Recipient?
    let commits: [SequenceNumber]

    /// Whether the event loop may answer this itself, if no history file is needed. Otherwise a
    /// worker thread does.
    var isQuick: Bool { true }

    func answer(_ load: ChunkLoader) throws(FlushedPlace) -> MessageAnswer {
        var (cursor, found) = (EntryCursor(history), [ReceivedWelcome]())
        for seq in commits {
            let entry = try cursor.entry(at: seq, load)
            guard let commit = entry.ciphertext, let epoch = commit.epoch,
                let bytes = wanted(in: commit)
            else { continue }
            let attachments = entry.body?.attachments ?? []
            found.append(
                ReceivedWelcome(seq: seq, epoch: epoch, bytes: bytes, attachments: attachments))
        }
        return .welcomes(found)
    }

    private func wanted(in commit: Ciphertext) -> Bytes? {
        guard let recipient else { return commit.groupInfo }
        return commit.welcomes.first { $0.recipients.contains(recipient) }?.bytes
    }
}
