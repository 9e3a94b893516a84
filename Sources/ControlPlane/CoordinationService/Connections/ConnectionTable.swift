import Base
import ZooKeeperWire

/// The resources that the connections from one address use on this node.
struct HostUsage: Sendable {
    /// Nil for the node's own session.
    let host: Bytes?
    /// The number of open connections, plus the closed connections whose watches are not removed
    /// yet.
    var slotsCount = 0
    var connectionsCount = 0
    /// The approximate memory that the watches take.
    var watchBytes = 0
    /// The bytes of requests that have arrived only in part.
    var unfinishedBytes = 0
}

/// All connections, modified in place. A connection's index in the table is called its slot. The
/// slots of closed connections are reused.
struct ConnectionTable: Sendable {
    private var slots: [ClientConnection] = []
    private var free: [Int32] = []
    private var index = HashTable<ConnectionID, Int32>()
    /// The usage of each host. A connection's `account` is an index here.
    private var accounts: [HostUsage] = []
    private var freeAccounts: [Int] = []
    /// The index of each host in `accounts`.
    private var hosts: [Bytes?: Int] = [:]

    var count: Int { index.count }
    /// All slots, some of them free.
    var indices: Range<Int> { slots.indices }

    func slot(of id: ConnectionID) -> Int? { index[id].map(Int.init) }
    func count(from host: Bytes) -> Int { hosts[host].map { accounts[$0].connectionsCount } ?? 0 }
    func usage(ofHostAt slot: Int) -> HostUsage { accounts[slots[slot].account] }

    #if DEBUG
        // Without optimisation, Swift can copy a field out of `_read` after it has freed the
        // accessor's frame. With optimisation the accessor is inlined, and has no frame.
        subscript(slot: Int) -> ClientConnection {
            get { slots[slot] }
            _modify { yield &slots[slot] }
        }
    #else
        @inline(__always)
        subscript(slot: Int) -> ClientConnection {
            _read { yield slots[slot] }
            _modify { yield &slots[slot] }
        }
    #endif

    mutating func insert(_ connection: ClientConnection) {
        var connection = connection
        connection.account = account(of: connection.isInternal ? nil : connection.host)
        accounts[connection.account].slotsCount += 1
        accounts[connection.account].connectionsCount += 1
        if let slot = free.popLast() {
            slots[Int(slot)] = connection
            index[connection.id] = slot
        } else {
            index[connection.id] = Int32(slots.count)
            slots.append(connection)
        }
    }

    private mutating func account(of host: Bytes?) -> Int {
        if let account = hosts[host] { return account }
        let account = freeAccounts.popLast() ?? accounts.count
        if account == accounts.count {
            accounts.append(HostUsage(host: host))
        } else {
            accounts[account] = HostUsage(host: host)
        }
        hosts[host] = account
        return account
    }

    /// - Parameter bytes: negative for a watch that is removed.
    mutating func addWatchBytes(_ bytes: Int, _ slot: Int) {
        slots[slot].watchBytes += bytes
        accounts[slots[slot].account].watchBytes += bytes
    }

    /// Adds the bytes that the connection's decoder holds now to its host's usage. Returns whether
    /// they have grown.
    mutating func countUnfinished(_ slot: Int) -> Bool {
        let growth = slots[slot].decoder.heldBytes - slots[slot].unfinishedBytes
        slots[slot].unfinishedBytes += growth
        accounts[slots[slot].account].unfinishedBytes += growth
        return growth > 0
    }

    /// Removes a closed connection. Its slot keeps the watches until they are removed, and `vacate`
    /// then frees the slot.
    mutating func remove(_ slot: Int) {
        let account = slots[slot].account
        accounts[account].connectionsCount -= 1
        accounts[account].unfinishedBytes -= slots[slot].unfinishedBytes
        index[slots[slot].id] = nil
        var left = ClientConnection.vacant
        left.account = account
        left.watchBytes = slots[slot].watchBytes
        swap(&left.watches, &slots[slot].watches)
        slots[slot] = left
    }

    /// - Precondition: no watch names the slot any more.
    mutating func vacate(_ slot: Int) {
        slots[slot].watches = [:]
        free.append(Int32(slot))
        addWatchBytes(-slots[slot].watchBytes, slot)
        let account = slots[slot].account
        accounts[account].slotsCount -= 1
        guard accounts[account].slotsCount == 0 else { return }
        hosts[accounts[account].host] = nil
        freeAccounts.append(account)
    }
}
