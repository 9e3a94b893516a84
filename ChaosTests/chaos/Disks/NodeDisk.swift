import Base
import Glibc
public import SystemIO

/// A node's data directory, and the folder (`store`) in which the preloaded library finds its rules
/// and writes its journals. A class, because it owns a file.
public final class NodeDisk {
    /// The place of a rule in the file `orders`.
    public struct Slot: Hashable, Sendable {
        fileprivate let index: Int
        fileprivate var offset: Int { index * DiskRule.bytesCount }
    }

    private static let slotsCount = 64
    private static let ordersName = "orders"
    private static let blockBytes: Int64 = 4_096

    public let data: Folder
    public let store: Folder
    /// The file with the rules. The library maps it into memory, so it sees each write at once.
    private let orders: OpenFile
    /// A queue, so that a slot is reused as late as possible. Otherwise a thread of the node could
    /// take the slot's new rule for its previous one.
    private var freeSlots = (0..<slotsCount).map(Slot.init)

    /// - Parameter parent: an existing folder. The data directory is `name` in it.
    public init(_ name: String, in parent: Folder) throws(SystemCallFailure) {
        // The library compares the paths that the kernel gives, which have no symbolic links.
        guard let resolved = realpath(parent.path, nil) else {
            throw SystemCallFailure("realpath", code: errno, subject: parent.path)
        }
        data = Folder(Folder(String(cString: resolved)).path(of: name))
        free(resolved)
        store = Folder(data.path + "-disk")
        try store.create()
        let zeros = [UInt8](repeating: 0, count: Self.slotsCount * DiskRule.bytesCount)
        let file = try OpenFile(store.path(of: Self.ordersName), .replace)
        try file.write(Bytes(zeros), at: 0)
        orders = file
    }

    // MARK: Rules

    /// Whether a further fault may place a rule. Some slots are reserved for rules that cannot be
    /// postponed.
    var hasRoom: Bool { freeSlots.count > 8 }

    public func place(_ rule: DiskRule) throws(SystemCallFailure) -> Slot {
        let slot = freeSlots.removeFirst()
        try orders.write(rule.body, at: slot.offset + DiskRule.countOffset)
        // The action comes last and is one byte, so the library never sees half a rule.
        try orders.write([UInt8(rule.action.rawValue)], at: slot.offset)
        return slot
    }

    /// How many calls the rule has matched.
    func count(of slot: Slot) throws(SystemCallFailure) -> Int64 {
        let start = slot.offset + DiskRule.countOffset
        return try orders.read(start..<start + 8).integer(at: 0)
    }

    /// - Returns: how many calls the rule has matched.
    public func withdraw(_ slot: Slot) throws(SystemCallFailure) -> Int64 {
        try orders.write([0], at: slot.offset)
        freeSlots.append(slot)
        return try count(of: slot)
    }

    // MARK: Files

    /// The data directory, including the subfolders with attachment parts.
    var files: DataFolder { DataFolder(data) }

    /// The names in the data directory that begin with `prefix`, in ascending order.
    func names(startingWith prefix: String = "") throws(SystemCallFailure) -> [String] {
        access(data.path, F_OK) == 0 ? try files.names().filter { $0.hasPrefix(prefix) } : []
    }

    /// Nil if the data directory has no such file.
    func status(of name: String) -> stat? {
        var status = stat()
        return stat(files.path(of: name), &status) == 0 ? status : nil
    }

    /// Nil if the data directory has no such file.
    func content(of name: String) throws(SystemCallFailure) -> Bytes? {
        do throws(SystemCallFailure) {
            return try files.folder(of: name).read(name)
        } catch {
            guard error.isMissing else { throw error }
            return nil
        }
    }

    /// The size of all files in whole blocks, which is how the library counts for a full disk.
    func usedBytes() throws(SystemCallFailure) -> Int64 {
        try names().compactMap(status).reduce(0) { sum, file in
            sum + (Int64(file.st_size) + Self.blockBytes - 1) / Self.blockBytes * Self.blockBytes
        }
    }

    /// Makes all that is in the data directory count as durable. The node must be down.
    func forgetJournals() throws(SystemCallFailure) {
        for name in try store.names() where name != Self.ordersName { try store.remove(name) }
    }

    /// Empties the data directory. The node must be down.
    func wipe() throws(SystemCallFailure) {
        for name in try names() { try files.remove(name) }
        for folder in files.subfolders { try folder.removeTree() }
        try forgetJournals()
    }
}

extension Bytes {
    /// The little-endian number at `offset`, which must lie within the bytes.
    func integer<Value: FixedWidthInteger>(at offset: Int) -> Value {
        slice(offset..<offset + MemoryLayout<Value>.size).withUnsafeBytes {
            $0.reversed().reduce(0) { $0 << 8 | Value(truncatingIfNeeded: $1) }
        }
    }
}
