import Base
import FaultTesting
import Testing

@Suite("The checker of commands that are undone while their replies are lost")
struct CommandsApplyOnceTests {
    private struct Sample {
        var history = History()

        var violations: [String] {
            Verdict.ofCalls(history).flatMap(\.violations).map(\.checker)
        }

        mutating func set(
            _ key: String, _ isOn: Bool, _ times: ClosedRange<Int64>, _ outcome: Call.Outcome,
            witness: String? = nil
        ) {
            var call = CommandsApplyOnce.command(
                key, isOn: isOn, witness: witness, at: WorldTime(nanoseconds: times.lowerBound))
            call.complete(outcome, at: WorldTime(nanoseconds: times.upperBound))
            _ = history.begin(call)
        }

        mutating func read(_ key: String, _ isOn: Bool, at time: Int64) {
            let times = WorldTime(nanoseconds: time)...WorldTime(nanoseconds: time + 1)
            _ = history.begin(CommandsApplyOnce.read(key, isOn: isOn, during: times))
        }
    }

    @Test(arguments: [Call.Outcome.ok, .info], [true, false])
    func `an effect that was seen and undone does not come back`(
        outcome: Call.Outcome, comesBack: Bool
    ) {
        var sample = Sample()
        sample.set("pin", true, 0...50, outcome)
        sample.read("pin", true, at: 10)
        sample.set("pin", false, 20...21, .ok)
        sample.read("pin", comesBack, at: 60)
        #expect(sample.violations == (comesBack ? ["CommandsApplyOnce"] : []))
    }

    @Test func `a command that nobody has seen may take effect after its opposite`() {
        var sample = Sample()
        sample.set("pin", true, 0...5, .info)
        sample.set("pin", false, 20...21, .ok)
        sample.read("pin", true, at: 60)
        #expect(sample.violations == [])
    }

    @Test func `an opposite of unknown outcome need not take effect`() {
        var sample = Sample()
        sample.set("pin", true, 0...50, .info)
        sample.read("pin", true, at: 10)
        sample.set("pin", false, 20...21, .info)
        sample.read("pin", true, at: 60)
        #expect(sample.violations == [])
    }

    @Test(arguments: [true, false])
    func `a command that changes nothing is over when its witness is seen`(isSeen: Bool) {
        var sample = Sample()
        sample.set("reaction", false, 0...50, .ok, witness: "other")
        sample.set("other", true, 2...50, .info)
        sample.read("other", isSeen, at: 10)
        sample.set("reaction", true, 20...21, .ok)
        sample.read("reaction", false, at: 60)
        #expect(sample.violations == (isSeen ? ["CommandsApplyOnce"] : []))
    }
}
