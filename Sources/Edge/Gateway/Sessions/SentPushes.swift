import Base

/// The last pushes (numbered frames) of a session that the client has not acknowledged. A
/// connection that resumes the session gets them again.
///
/// A session whose client has gone is **suspended** for two minutes. It stays in the table, so
/// groups go on streaming for it, but its user counts as disconnected. A `resume` that names an
/// unknown session, or that of another device, begins a new session.
struct SentPushes: Sendable {
    static let countMaximum = 512
    private static let bytesMaximum = 256 << 10
    /// With fewer unacknowledged pushes, `copy` does not use `arena`, whose shared block of memory
    /// would be mostly empty.
    private static let sharingCountMinimum = 16

    /// The number of the newest push.
    private(set) var last: UInt64 = 0
    /// The pushes before index `front` are forgotten, and are removed from the array in batches.
    private var pushes: [ClientSession.Push?] = []
    private var front = 0
    private var bytes = 0
    private var arena = ByteArena()

    private var count: Int { pushes.count - front }

    /// Copies bytes for the next push, which no other session gets. Such pushes are forgotten in
    /// their order, so they can share memory.
    mutating func copy(_ bytes: Bytes) -> Bytes {
        count < Self.sharingCountMinimum ? bytes.detached() : arena.make { $0.writeRaw(bytes) }
    }

    /// Returns the number of the push.
    mutating func add(_ push: ClientSession.Push) -> UInt64 {
        pushes.append(push)
        bytes += ClientSession.size(of: push)
        while count > Self.countMaximum || bytes > Self.bytesMaximum { forgetOldest() }
        last &+= 1
        return last
    }

    mutating func acknowledge(through number: UInt64) {
        while count > last - min(number, last) { forgetOldest() }
        // An idle session takes no memory.
        if count == 0 { (pushes, front, arena) = ([], 0, ByteArena()) }
    }

    /// The pushes after `number`. Nil if some of them are forgotten, or no push had that number.
    func pushes(after number: UInt64) -> [ClientSession.Push]? {
        guard number <= last, last - number <= count else { return nil }
        return pushes.suffix(Int(last - number)).compactMap(\.self)
    }

    /// Keeps a resumed session from getting texts that have since been edited or deleted. Each push
    /// with such a text becomes a `gap` frame with the same number.
    mutating func withdraw(_ texts: OutdatedTexts) {
        for index in (front..<pushes.count).reversed() {
            guard let push = pushes[index], let entry = push.pushedEntry else { continue }
            // An entry from before the message cannot have its text, and neither can older ones.
            if texts.begins(after: entry) { return }
            guard texts.includes(entry) else { continue }
            bytes += ClientSession.size(of: entry.gap) - ClientSession.size(of: push)
            pushes[index] = entry.gap
        }
    }

    private mutating func forgetOldest() {
        bytes -= pushes[front].take().map(ClientSession.size) ?? 0
        front += 1
        guard front == Self.countMaximum / 2 else { return }
        pushes.removeFirst(front)
        front = 0
    }
}
