internal import Base
internal import MembershipWire

// How the log-ins of a device begin, are refreshed and end.
//
// Tokens name their log-in by a number, its generation. Since format 4 each log-in has its own
// generation, and is in the device's `LogInList`. Earlier log-ins share the device's `generation`,
// and only `chain`, the id of their series of refresh tokens, tells them apart. Within a log-in,
// each refresh token has the next `serial` number.
//
// Commands from before format 4 have no `LogInTerms` (the client's address and the age limit). On a
// device without a `LogInList`, they follow the old rules, so that stored logs give the same state
// again. On a device with a list, they use the list. A log has that case if a node sent such a
// command before it had heard that the upgrade to format 4 was finished.

extension Device {
    enum Outcome: Sendable {
        /// `hasEvicted` says whether another log-in was ended to make room.
        case opened(generation: UInt32, serial: UInt32, hasEvicted: Bool)
        case refused
        /// The log-ins with these generations must end.
        case ended([UInt32])
    }

    /// - Parameter isNew: whether this log-in has created the device.
    mutating func logIn(isNew: Bool, _ terms: LogInTerms?, at now: WallTime) -> Outcome {
        guard terms != nil || logIns != nil else {
            return .opened(generation: generation, serial: 0, hasEvicted: false)
        }
        var list = isNew ? LogInList(from: 0, hasShared: false) : listedLogIns
        // A recovery can lose log-ins whose tokens still exist. So that their generations are not
        // given again, the next generation is at least the present time in seconds since 2020.
        if !isNew { list.catchUp(with: now) }
        var logIn = LogIn(generation: list.next, began: now)
        logIn.authenticated = min(now, terms?.authenticated ?? now)
        logIn.use(on: terms, at: now)
        return add(logIn, to: list)
    }

    private mutating func add(_ logIn: LogIn, to list: LogInList) -> Outcome {
        guard list.next < .max else { return .refused }
        var list = list
        let hasEvicted = list.add(logIn)
        logIns = list
        return .opened(generation: logIn.generation, serial: logIn.serial, hasEvicted: hasEvicted)
    }

    /// A refresh token works once. The token that was used last is accepted again, because its
    /// answer may have been lost. Any earlier token must have been copied, so its use ends the
    /// log-in.
    mutating func refresh(
        _ use: RefreshUse, _ terms: LogInTerms?, at now: WallTime, in format: ClusterFormat
    ) -> Outcome {
        let isShared = use.generation == generation
        guard var list = logIns,
            let place = list.index(of: use.generation)
                ?? list.all.firstIndex(where: { isShared && $0.chain == use.logIn })
        else { return refreshShared(use, terms, at: now, in: format) }

        var logIn = list.all.remove(at: place)
        // A serial number can be ahead of the state if a recovery has lost the latest refresh. That
        // is no sign of theft, so the log-in does not end.
        guard use.serial <= logIn.serial, use.serial < .max, !logIn.hasEnded(at: now) else {
            return .refused
        }
        logIn.use(on: terms, at: now)
        guard use.serial + 1 >= logIn.serial, !logIn.hasEnded(at: now) else {
            // If the log-in began before format 4, its access tokens of the shared generation may
            // still be valid, so that generation ends too.
            return .ended([logIn.generation] + (logIn.chain == nil ? [] : [generation]))
        }
        logIn.serial = use.serial + 1
        list.all.append(logIn)
        logIns = list
        return .opened(generation: logIn.generation, serial: logIn.serial, hasEvicted: false)
    }

    /// Refreshes a log-in from before format 4, which shares its generation with the device's other
    /// log-ins. With `terms`, the log-in gets a generation of its own.
    private mutating func refreshShared(
        _ use: RefreshUse, _ terms: LogInTerms?, at now: WallTime, in format: ClusterFormat
    ) -> Outcome {
        switch refresh(use, at: now, in: format) {
        case .unknown: return .refused
        // The token may have been stolen, so everybody who shares its generation must log in.
        case .reused: return .ended([generation])
        case .renewed(let serial):
            guard let terms else {
                return .opened(generation: generation, serial: serial, hasEvicted: false)
            }
            var list = listedLogIns
            list.catchUp(with: now)
            var logIn = LogIn(generation: list.next, began: retire(chain: use.logIn) ?? now)
            (logIn.serial, logIn.chain) = (serial, use.logIn)
            logIn.use(on: terms, at: now)
            return logIn.hasEnded(at: now) ? .refused : add(logIn, to: list)
        }
    }

    /// The generations that have reached the age limit.
    func generations(endedAt now: WallTime) -> [UInt32] {
        logIns?.all.filter { $0.hasEnded(at: now) }.map(\.generation) ?? []
    }

    mutating func end(_ generations: [UInt32], at now: WallTime) {
        if generations.contains(generation), hasSharedLogIns { endSharedLogIns() }
        logIns?.all.removeAll { generations.contains($0.generation) }
        // Generations follow the clock in seconds. Move the next one past the present second, so
        // that the revocation also covers log-ins that a recovery has lost.
        logIns?.catchUp(with: WallTime(milliseconds: now.milliseconds &+ 1_000))
    }

    /// This device's rows in the user's list of log-ins, the most recently used first.
    var listed: [ListedLogIn] {
        generations.reversed().map { generation in
            var row = ListedLogIn(LogInID(device: id, generation: generation), client: client)
            if let logIn = logIns?.all.first(where: { $0.generation == generation }) {
                (row.began, row.ends, row.ip) = (logIn.began, logIn.ends, logIn.ip)
                row.refreshed = logIn.serial > 0 ? logIn.used : nil
            }
            return row
        }
    }
}
