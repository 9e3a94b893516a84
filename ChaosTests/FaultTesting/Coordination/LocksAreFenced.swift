import Base

/// Checks ZooKeeper's lock recipe with ephemeral sequential znodes. At most one client with a live
/// session holds the lock, the counter under the lock loses no increment, and an expired session
/// can do nothing.
///
/// A holder reads the counter and writes the next number without naming a version. Only the lock
/// protects that write, so the count equals the znode's version as long as the lock works.
public struct LocksAreFenced {
    private static let name = "LocksAreFenced"

    /// The call that acquired the lock, by the sequence number of the holder's znode.
    private var holds = SortedMap<Int64, Call>()
    /// The first call that was told of the expiry, by session. Only for lookups: its order is
    /// random.
    private var expiries: [JSONValue: Call] = [:]
    private var newestHolds = Records()
    private var newestCounts = Records()
    private var violations: [Violation] = []

    /// Calls in the order of their answers, each with a higher number than the one before.
    private struct Records {
        private var rows: [(number: Int64, call: Call)] = []

        mutating func add(_ number: Int64, _ call: Call) {
            if number > rows.last?.number ?? .min { rows.append((number, call)) }
        }

        /// A call with a higher number that was answered before `call` began.
        func above(_ number: Int64, before call: Call) -> Call? {
            let last = rows.last { $0.call.answered < call.invoked }
            return last.flatMap { $0.number > number ? $0.call : nil }
        }
    }

    public static func finding(in calls: [Call]) -> Finding {
        var checker = LocksAreFenced()
        let answered = calls.filter { $0.outcome != .info }.sorted { $0.answered < $1.answered }
        for call in answered { checker.take(call) }
        let increments = answered.filter { $0.op == CoordinationCall.increment.rawValue }
        let madeCount = increments.count { $0.outcome == .ok }
        var finding = Finding(
            name, count: checker.holds.count,
            lookedAt: "\(checker.holds.count) holds, \(madeCount) increments,"
                + " \(increments.count - madeCount) fenced off,"
                + " \(checker.expiries.count) expired sessions", checker.violations)
        if madeCount == 0 { finding.doubts = ["no holder of the lock incremented the counter"] }
        return finding
    }

    private mutating func take(_ call: Call) {
        guard let kind = CoordinationCall(rawValue: call.op) else { return }
        switch kind {
        case .read, .write, .compareAndSet: return
        case .connect: checkSession(call.input, of: call)
        case .join, .acquire, .readCounter, .increment, .release:
            checkSession(call.input["session"] ?? .null, of: call)
            guard call.outcome == .ok else { return checkRefusal(call, kind) }
            checkHolder(call, kind)
            if kind == .readCounter || kind == .increment { checkCounter(call, kind) }
        }
    }

    private mutating func checkSession(_ session: JSONValue, of call: Call) {
        guard let expiry = expiries[session] else {
            if call.output == "sessionExpired" { expiries[session] = call }
            return
        }
        guard call.outcome == .ok, expiry.answered < call.invoked else { return }
        report("a session acts after it has expired", [expiry, call])
    }

    /// Reports a lock znode that is gone although its session lives. A release may find its znode
    /// gone, because it may be a retry.
    private mutating func checkRefusal(_ call: Call, _ kind: CoordinationCall) {
        guard call.output == "noNode", kind != .release else { return }
        let sequence = call.input["sequence"]?.integer
        let hold = sequence.flatMap { holds[$0] }
        if kind == .acquire, sequence == nil { return }
        if kind == .increment, hold?.input["session"] != call.input["session"] { return }
        report("a znode is gone while the session lives", [hold, call].compactMap(\.self))
    }

    private mutating func checkHolder(_ call: Call, _ kind: CoordinationCall) {
        let named = kind == .acquire ? call.output : call.input["sequence"]
        guard let sequence = named?.integer else { return }
        if let later = newestHolds.above(sequence, before: call) {
            report("holder \(sequence) still acts after a later one has the lock", [later, call])
        }
        if kind == .acquire {
            if let earlier = holds[sequence] {
                report("two holders have the sequence number \(sequence)", [earlier, call])
            }
            holds[sequence] = call
            newestHolds.add(sequence, call)
        } else if kind == .increment, let session = holds[sequence]?.input["session"],
            let expiry = expiries[session], expiry.answered < call.invoked
        {
            report("the lock of an expired session lets a write through", [expiry, call])
        }
    }

    private mutating func checkCounter(_ call: Call, _ kind: CoordinationCall) {
        let written: JSONValue = [call.input["count"] ?? .null, call.output]
        guard let (count, version) = (kind == .increment ? written : call.output).integerPair,
            count == version
        else { return report("the count differs from the number of increments", [call]) }
        // An increment must go beyond all counts that were shown before it began.
        let known = kind == .increment ? count - 1 : count
        if let earlier = newestCounts.above(known, before: call) {
            report("an increment is lost", [earlier, call])
        }
        newestCounts.add(count, call)
    }

    private mutating func report(_ detail: String, _ calls: [Call]) {
        // Report each kind of violation once: after one lost increment, all later counts are wrong.
        guard !violations.contains(where: { $0.detail == detail }) else { return }
        violations.append(Violation(Self.name, detail, shownBy: calls))
    }
}

extension Call {
    fileprivate var answered: WorldTime { completed ?? invoked }
}
