import Base
import Hooks
import MembershipWire
import Testing

private func time(_ seconds: Int) -> Instant { Instant(nanoseconds: 0) + .seconds(seconds) }

private func device(_ number: UInt64, _ token: String) -> PushDevice {
    PushDevice(device: DeviceID(number), target: PushTarget(provider: "apns", token: token))
}

private let bad = device(1, "bad")
private let good = device(2, "good")

/// Each step is a request to a hook, from the second in which it is sent to that of its answer.
private struct Requests {
    private var tokens = RefusedHookTokens()
    private(set) var dead: [PushDevice] = []

    func refusing(_ device: PushDevice, _ seconds: ClosedRange<Int>) -> Requests {
        var next = self
        let isDead = next.tokens.recordRefusal(
            of: device, sent: time(seconds.lowerBound), at: time(seconds.upperBound))
        if isDead { next.dead.append(device) }
        return next
    }

    func accepting(_ devices: [PushDevice], _ seconds: ClosedRange<Int>) -> Requests {
        var next = self
        next.tokens.recordSuccess(
            for: devices, sent: time(seconds.lowerBound), at: time(seconds.upperBound))
        return next
    }
}

@Suite("When a refused token counts as dead")
struct RefusedTokensTests {
    @Test func `a hook must accept a request between two refusals`() {
        let refused = Requests().accepting([good], 0...1).refusing(bad, 2...3)
        #expect(refused.refusing(bad, 4...5).dead.isEmpty)
        #expect(refused.accepting([], 3...4).refusing(bad, 4...5).dead == [bad])
    }

    @Test func `requests that overlap the start or the end of an outage prove nothing`() {
        let refused = Requests().refusing(bad, 2...3)
        #expect(refused.accepting([good], 1...4).refusing(bad, 5...6).dead.isEmpty)
        #expect(refused.accepting([good], 5...6).refusing(bad, 4...7).dead.isEmpty)
    }

    @Test func `a refusal is forgotten when the token gets through, changes or rests`() {
        let refused = Requests().refusing(bad, 1...2).accepting([], 3...4)
        #expect(refused.accepting([bad], 5...6).refusing(bad, 7...8).dead.isEmpty)
        #expect(refused.refusing(device(1, "new"), 5...6).dead.isEmpty)
        #expect(refused.refusing(bad, 700...701).dead.isEmpty)
    }
}
