internal import Base
internal import Credentials
internal import MembershipWire
internal import Settings

/// A TOTP secret with its recovery codes.
///
/// Six digits can be guessed, so wrong codes are counted here, for the whole cluster. Only a caller
/// with the right password gets this far. A new password does not reset the count. Otherwise
/// somebody who reads the user's mail could reset the password again and again, and guess without
/// end. Recovery codes cannot be guessed and are never delayed, so a guesser cannot lock the user
/// out.
struct SecondFactor: Hashable, Sendable {
    private let secret: Bytes
    /// False until the user has entered a valid code for the secret.
    private(set) var isOn = false
    /// The TOTP time step of the last accepted code. Codes of this step and of earlier steps are
    /// refused.
    private var usedStep: UInt64 = 0
    private(set) var recoveryHashes: [Bytes] = []
    /// The number of wrong codes since the last right one.
    private(set) var wrongCount: UInt32 = 0
    private var lastWrong = WallTime(milliseconds: 0)

    /// Nil for a secret of the wrong length.
    init?(secret: Bytes) {
        guard secret.count == TOTP.secretBytes else { return nil }
        self.secret = secret.detached()
    }

    /// Returns false for a wrong code. Such a code is not counted as a guess, because the caller
    /// has just been given the secret.
    mutating func turnOn(with code: OneTimeCode, recoveryHashes: [Bytes], at now: WallTime) -> Bool
    {
        guard case .timed(let digits) = code, useStep(of: digits, at: now) else { return false }
        self.recoveryHashes = recoveryHashes.prefix(RecoveryCodes.count).map { $0.detached() }
        isOn = true
        return true
    }

    /// Uses the code up. Returns nil if it is accepted.
    mutating func use(_ code: OneTimeCode?, at now: WallTime) -> AccessRefusal? {
        switch code {
        case nil: return .needsCode
        case .recovery(let hash):
            guard let place = recoveryHashes.firstIndex(of: hash) else { return .wrongCode }
            if isPlanted(.recoveryCodeWorksTwice) { return nil }
            recoveryHashes.remove(at: place)
        case .timed(let digits):
            guard wrongCount < AccessBounds.wrongCodesMaximum else { return .needsRecoveryCode }
            if let wait = wait(at: now) { return .codesDelayed(milliseconds: wait) }
            guard useStep(of: digits, at: now) else {
                (wrongCount, lastWrong) = (wrongCount + 1, now)
                return .wrongCode
            }
        }
        wrongCount = 0
        return nil
    }

    private mutating func useStep(of digits: UInt32, at now: WallTime) -> Bool {
        guard let step = TOTP.step(of: digits, for: secret, at: now), step > usedStep else {
            return false
        }
        usedStep = step
        return true
    }

    /// The milliseconds until the next code may be tried; nil if it may be tried now. After a few
    /// wrong codes the delay is one second, and it doubles with each further one. If `lastWrong` is
    /// far in the future, a clock was wrong, and there is no delay.
    private func wait(at now: WallTime) -> UInt32? {
        guard wrongCount >= AccessBounds.freeWrongCodesCount else { return nil }
        let doublings = min(wrongCount - AccessBounds.freeWrongCodesCount, 20)
        let delay = min(Int64(1_000) << doublings, AccessBounds.codeDelayMillisecondsMaximum)
        let passed = now.milliseconds(since: lastWrong)
        return passed.magnitude < delay ? UInt32(delay - max(passed, 0)) : nil
    }
}

extension SecondFactor: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.write(secret, isOn, usedStep, wrongCount, lastWrong)
        writer.write(list: recoveryHashes)
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        secret = try reader.readCounted().detached()
        try reader.expect(secret.count == TOTP.secretBytes, "length of a TOTP secret")
        (isOn, usedStep, wrongCount, lastWrong) = try reader.readFields()
        let hashes: [Bytes] = try reader.readList()
        recoveryHashes = hashes.map { $0.detached() }
    }
}
