internal import Base
internal import MembershipWire

/// One account with its devices, its chat list and everything else that belongs to one user.
@dynamicMemberLookup
struct UserState: Sendable {
    /// The answer to a request that has created a group chat with an `Idempotency-Key`. A retry
    /// with the same key gets this answer again.
    struct Creation: Sendable {
        let key: Bytes
        let time: WallTime
        let chat: ChatID
        let version: UInt64
        let isNew: Bool
    }

    /// The latest revocation of the user's tokens.
    struct Revoked: Hashable, Sendable {
        let index: LogIndex
        /// The value of `MembershipMachine.accountsAge`, the clock by which revocations expire, at
        /// the revocation.
        let at: UInt64
        /// No revoked token was issued after this time.
        let lastIssued: WallTime
    }

    var name: String
    /// Change it with `setDisplayName`, which also updates the index for searching users by name.
    var displayName: String
    var email: String

    /// A crypt(3) string.
    var hash: Bytes
    var isDisabled = false
    var isDeleted = false
    /// Whether the user sends and gets `read` receipts.
    var sharesReads = true
    /// When the user was last connected, in minutes since 1970; 0 if it is not known.
    var lastSeenMinute: UInt32 = 0
    var devices = DeviceList()
    /// The recovery address, the second factor and linked identities. Only an `AccountGuard`
    /// changes it.
    @OnHeap var access: AccountAccess?
    /// The rarely used fields, which the subscript below exposes as if they were this type's own.
    /// It is an array of one element, for its copy-on-write: all users share the same value until
    /// they change it.
    private var extras = UserExtras.unused
    /// The user's chat list, ascending.
    private(set) var chats: [ChatID] = []
    /// The user's direct chats that other membership groups store, by their other member.
    var directsElsewhere = DirectChats()
    /// How often `chats` has changed.
    private(set) var position: UInt64 = 0
    /// The chats that the user has created with an idempotency key, in order of time.
    private(set) var creations: [Creation] = []

    init(name: String, displayName: String, email: String, hash: Bytes) {
        self.name = name
        self.displayName = displayName
        self.email = email
        self.hash = hash.detached()
    }

    subscript<Value>(dynamicMember part: WritableKeyPath<UserExtras, Value>) -> Value {
        @inline(__always) _read { yield extras[0][keyPath: part] }
        @inline(__always) _modify { yield &extras[0][keyPath: part] }
    }

    /// Marks the account as deleted, and clears its personal data. The name and the direct chats
    /// stay. The caller has removed the devices already.
    mutating func erase() {
        isDeleted = true
        displayName = ""
        email = ""
        self.about = ""
        self.status = nil
        lastSeenMinute = 0
        hash = Bytes()
        self.friends = FriendList()
        self.settings = SortedMap()
        self.requestsCount = 0
        self.data = OwnData()
        self.updates = UserUpdates()
        self.privacy = UserPrivacy()
        self.keyPackages = nil
        extras[0].forgetDepartures()
    }

    var formerChats: [ChatID] { extras[0].formerChats }

    mutating func recordDeparture(from chat: ChatID) { extras[0].recordDeparture(from: chat) }

    /// Keeps of freed chats only what a device that was away needs, in a compact form.
    mutating func forget(freed ids: Set<ChatID>) {
        // A change would give the account its own copy of the shared `extras`.
        if formerChats.contains(where: { ids.contains($0) }) {
            extras[0].forgetDepartures(from: ids)
        }
        let departures = extras[0].updates.departures(from: ids)
        guard !departures.isEmpty else { return }
        extras[0].updates.removeDepartures(from: ids)
        extras[0].recordDepartures(fromFreed: departures)
    }

    /// What a device has missed since this log index; nil if it must load its lists anew.
    func missedUpdates(after index: LogIndex) -> [UserUpdate]? {
        extras[0].updates.after(index, with: extras[0].freedDepartures)
    }

    /// The default settings are not stored.
    mutating func setSettings(_ new: ChatSettings, of chat: ChatID) {
        if extras[0].settings[chat]?.request != nil { extras[0].requestsCount -= 1 }
        if new.request != nil { extras[0].requestsCount += 1 }
        extras[0].settings[chat] = new == ChatSettings() ? nil : new
    }

    mutating func addChat(_ chat: ChatID) {
        let index = chats.lowerBound(of: chat)
        chats.reserveOneMore()
        chats.insert(chat, at: index)
        position &+= 1
    }

    mutating func removeChat(_ chat: ChatID) {
        let index = chats.lowerBound(of: chat)
        if index < chats.count, chats[index] == chat { chats.remove(at: index) }
        if extras[0].settings[chat] != nil { setSettings(ChatSettings(), of: chat) }
        directsElsewhere.remove(chat)
        endExemption(of: chat)
        position &+= 1
    }

    /// The part of the chat list with these ids.
    func listedChats(in ids: Range<ChatID>) -> ArraySlice<ChatID> {
        chats[chats.lowerBound(of: ids.lowerBound)..<chats.lowerBound(of: ids.upperBound)]
    }

    /// Whether the chat is in the user's chat list.
    func isListed(_ chat: ChatID) -> Bool {
        let index = chats.lowerBound(of: chat)
        return index < chats.count && chats[index] == chat
    }

    /// Whether the chat counts towards no limit, because its other member or the sender of its chat
    /// request is a deleted account.
    func isExempt(_ chat: ChatID) -> Bool {
        let index = self.exemptChats.lowerBound(of: chat)
        return index < self.exemptChats.count && self.exemptChats[index] == chat
    }

    mutating func exempt(_ chat: ChatID) {
        guard isListed(chat), !isExempt(chat) else { return }
        let index = self.exemptChats.lowerBound(of: chat)
        self.exemptChats.insert(chat, at: index)
    }

    mutating func endExemption(of chat: ChatID) {
        guard isExempt(chat) else { return }
        let index = self.exemptChats.lowerBound(of: chat)
        self.exemptChats.remove(at: index)
    }

    /// Whether operations on all of the user's chats leave this chat out. Exempt chats, those with
    /// deleted accounts, can make the list longer than the most chats that a user may have.
    /// Commands and answers would then grow too large, so the exempt chats of such a list are
    /// skipped.
    func skips(_ chat: ChatID) -> Bool {
        chats.count > MembershipBounds.chatsMaximum && isExempt(chat)
    }

    /// The user's chats, without those for which `skips` is true, ascending.
    var boundedChats: [ChatID] { self.exemptChats.isEmpty ? chats : chats.filter { !skips($0) } }

    /// The chat requests that count towards the limits of open requests (`RequestBound`).
    var openRequests: [ChatRequest] {
        self.settings.compactMap { chat, settings in
            settings.request?.isDeclined == false && !isExempt(chat) ? settings.request : nil
        }
    }

    func creation(under key: Bytes) -> Creation? { creations.first { $0.key == key } }

    mutating func remember(_ creation: Creation) { creations.append(creation) }

    /// Drops the idempotency keys that have expired.
    mutating func forgetCreations(at now: WallTime) {
        let end = creations.firstIndex { creation in
            let (age, overflows) = now.milliseconds.subtractingReportingOverflow(
                creation.time.milliseconds)
            return !overflows && age <= MembershipBounds.idempotencyKeyMilliseconds
        }
        creations.removeFirst(end ?? creations.count)
    }
}

extension [ChatID] {
    /// The index of the first element that is not below `chat`. The array must be sorted.
    func lowerBound(of chat: ChatID) -> Int {
        indices.lowerBound { self[$0] < chat }
    }
}

extension UserState {
    /// - Parameter isFirst: whether to write only the fields of format 1.
    func encode(into writer: inout ByteWriter, isFirst: Bool) {
        writer.write(name, displayName, email, hash)
        devices.encodeFirst(into: &writer)
        writer.write(position, UInt32(creations.count))
        for creation in creations {
            writer.write(creation.key, creation.time, creation.chat)
            writer.write(creation.version, creation.isNew)
        }
        if !isFirst { encodeRest(into: &writer) }
    }

    private func encodeRest(into writer: inout ByteWriter) {
        // An addition is a field of a later format. It takes no bytes if it is nil.
        writer.write(addition: extras[0].privacy == UserPrivacy() ? nil : extras[0].privacy)
        writer.write(isDisabled)
        writer.write(addition: extras[0].keyPackages)
        writer.write(isDeleted)
        writer.write(addition: access)
        writer.write(sharesReads, lastSeenMinute)
        devices.encodeRest(into: &writer)
        let isUnused = extras.withUnsafeBufferPointer { own in
            UserExtras.unused.withUnsafeBufferPointer { $0.baseAddress == own.baseAddress }
        }
        if isUnused {
            writer.writeRaw(UserExtras.unusedBytes)
        } else {
            extras.read(at: 0) { $0.encode(into: &writer) }
        }
    }

    /// The chat list is not stored: it is rebuilt while the chats are read.
    init(from reader: inout ByteReader, isFirst: Bool) throws(DecodeFailure) {
        self.init(
            name: try reader.readCountedText(), displayName: try reader.readCountedText(),
            email: try reader.readCountedText(), hash: try reader.readCounted())
        devices = try DeviceList(readingFirst: &reader)
        position = try reader.read()
        let creationsCount = try reader.read(UInt32.self)
        for _ in 0..<creationsCount {
            creations.append(
                Creation(
                    key: try reader.readCounted().detached(), time: try reader.read(),
                    chat: try reader.read(), version: try reader.read(),
                    isNew: try reader.readBool()))
        }
        if !isFirst { try readRest(from: &reader) }
    }

    private mutating func readRest(from reader: inout ByteReader) throws(DecodeFailure) {
        let privacy: UserPrivacy? = try reader.readAddition()
        isDisabled = try reader.readBool()
        let keyPackages: UserKeyPackages? = try reader.readAddition()
        isDeleted = try reader.readBool()
        access = try reader.readAddition()
        (sharesReads, lastSeenMinute) = try reader.readFields()
        try devices.readRest(from: &reader)
        var rest = reader
        let unused = UserExtras.unusedBytes
        if rest.left >= unused.count, try rest.readRaw(unused.count) == unused {
            reader = rest
        } else {
            extras = [try reader.read()]
        }
        if let privacy { extras[0].privacy = privacy }
        if let keyPackages { extras[0].keyPackages = keyPackages }
    }

    /// Writes the fields that are needed only if there are several membership groups. A single
    /// group has all chats, and derives the chat list from them. It needs neither
    /// `directsElsewhere` nor `pushTicket`, the log index at which a device's push token was
    /// registered.
    func encodeCopies(into writer: inout ByteWriter) {
        writer.write(chats, directsElsewhere)
        for place in devices.all.indices {
            devices.all.read(at: place) { if $0.push != nil { writer.write($0.pushTicket) } }
        }
    }

    mutating func readCopies(from reader: inout ByteReader) throws(DecodeFailure) {
        (chats, directsElsewhere) = try reader.readFields()
        try reader.expect(chats.isAscending, "order of a chat list")
        for place in devices.all.indices where devices.all[place].push != nil {
            let ticket: LogIndex = try reader.read()
            devices.update(place) { $0.pushTicket = ticket }
        }
    }

    /// Adds a chat while a snapshot is read, so `position` stays as it is.
    mutating func restoreChat(_ chat: ChatID) {
        // `position` counts the changes of the list, so it is an upper bound of its length.
        if chats.isEmpty { chats.reserveCapacity(Int(min(position, 16))) }
        chats.append(chat)
    }
}

extension UserState {
    /// The rules of `MembershipMachine.checkInvariants` that are about one account alone.
    func checkInvariants(as id: UserID, devicesCreated: UInt64) {
        invariant(chats.isAscending, "the chat list of \(id) is not in order")
        invariant(self.friends.blocked.isAscending, "the blocks of \(id) are not in order")
        invariant(
            self.exemptChats.isAscending && self.exemptChats.allSatisfy(isListed),
            "the exempt chats of \(id) are no part of its chat list")
        let devices = devices.all
        invariant(
            devices.count <= MembershipBounds.devicesMaximum, "\(id) has \(devices.count) devices")
        invariant(devices.map(\.id).sorted().isAscending, "\(id) has a device twice")
        for device in devices {
            invariant(device.id.rawValue <= devicesCreated, "\(device.id) was never created")
            if let next = device.logIns?.next {
                invariant(
                    (device.generations.sorted() + [next]).isAscending,
                    "\(device.id) has the generations \(device.generations) before \(next)")
            }
        }
    }
}
