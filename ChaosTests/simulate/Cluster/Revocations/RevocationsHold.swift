public import FaultTesting

/// What a client saw while it revoked one token.
public struct RevocationRecord: Sendable {
    public enum Way: CaseIterable, Sendable {
        case logOut, removeDevice, endLogIn, endOtherLogIns, changePassword, revokeKey

        /// The status that refuses a retry because an earlier attempt has done the work.
        var statusOfRepeat: Int? {
            switch self {
            case .logOut, .changePassword: 401
            case .removeDevice, .endLogIn, .revokeKey: 404
            case .endOtherLogIns: nil
            }
        }
    }

    /// One request to one node.
    public struct Exchange: Sendable, CustomStringConvertible {
        public let node: Int
        public let times: ClosedRange<WorldTime>
        /// Nil if the client gave up waiting, or the node was down.
        public let status: Int?
        /// Whether no fault could keep the node from answering this request.
        public let mustBeServed: Bool

        public init(
            node: Int, times: ClosedRange<WorldTime>, status: Int?, mustBeServed: Bool = false
        ) {
            (self.node, self.times, self.status) = (node, times, status)
            self.mustBeServed = mustBeServed
        }

        var isAccepted: Bool { status.map { $0 < 300 } ?? false }

        public var description: String {
            "n\(node + 1) from \(times.lowerBound) to \(times.upperBound): "
                + (status.map { "\($0)" } ?? "no answer")
        }
    }

    public let way: Way
    /// The revoking call and its retries, in order.
    public var attempts: [Exchange] = []
    /// Requests with the token, before the first attempt and after the last one.
    public var probes: [Exchange] = []

    public init(_ way: Way) { self.way = way }

    /// The last attempt, if its answer tells the client that the token is revoked.
    var confirmation: Exchange? {
        guard let last = attempts.last, let status = last.status else { return nil }
        return last.isAccepted || status == way.statusOfRepeat ? last : nil
    }
}

/// A client that retries a revoking call until it gets a definite answer can rely on that answer.
///
/// - *RevokedTokensAreRefused*: no node accepts the token in a request that begins after that
///   answer, also if the answer is a refusal because nothing is left to revoke.
/// - *RevocationsEnd*: that answer comes in time, although a link lags.
/// - *SoundNodesServe*: a node without a lagging link accepts the token before the call, and
///   answers 401 afterwards.
///
/// After `timeout`, nothing is demanded.
///
/// Each probe has a new connection, so the probes cannot see a server key that an open connection
/// has cached.
public enum RevocationsHold {
    /// In nanoseconds. It leaves time for one attempt that times out, and for another that waits
    /// until a node's registration has ended.
    public static let answerTimeMaximum: Int64 = 20 * Nanoseconds.second

    /// Judges one revocation.
    ///
    /// - Parameter calmFrom: the time from which the run has no fault other than a lagging link.
    public static func violations(in record: RevocationRecord, calmFrom: WorldTime) -> [Violation] {
        var tally: Tally = Tally()
        return violations(in: record, calmFrom: calmFrom, countingIn: &tally)
    }

    static func violations(
        in record: RevocationRecord, calmFrom: WorldTime, countingIn tally: inout Tally
    ) -> [Violation] {
        guard let first = record.attempts.first, let last = record.attempts.last else { return [] }
        let call: String = "\(record.way) got \(record.attempts)"
        var found: [Violation] = []
        for probe in record.probes {
            let began: WorldTime = probe.times.lowerBound
            let isRevoked: Bool = record.confirmation != nil && began >= last.times.upperBound
            let isValid: Bool = probe.times.upperBound <= first.times.lowerBound
            if isRevoked, probe.status != nil { tally.count("RevokedTokensAreRefused") }
            if probe.mustBeServed, isRevoked || isValid { tally.count("SoundNodesServe") }
            if isRevoked, probe.isAccepted {
                found.append(Violation("RevokedTokensAreRefused", "\(call), and then \(probe)"))
            } else if probe.mustBeServed,
                isRevoked && probe.status != 401 || isValid && !probe.isAccepted
            {
                found.append(Violation("SoundNodesServe", "the token got \(probe); \(call)"))
            }
        }
        let deadline: WorldTime = deadline(after: first.times.lowerBound, calmFrom: calmFrom)
        tally.count("RevocationsEnd")
        if last.times.upperBound > deadline {
            found.append(Violation("RevocationsEnd", "\(call), but had to end by \(deadline)"))
        }
        return found
    }

    static func deadline(after began: WorldTime, calmFrom: WorldTime) -> WorldTime {
        max(began, calmFrom).advanced(by: answerTimeMaximum)
    }
}
