import AdminWire
import Base

/// Tells a lasting overload from a burst, by the seconds in which this node has shed load.
///
/// Requests that a client's own limits refuse are not shed, so they never count.
package struct OverloadWatch: Sendable {
    private struct Sample: Sendable {
        let shedCount: UInt64
        let isBehind: Bool
        let isShedding: Bool
    }

    /// The overload lasts if so many of the kept samples have shed load. They need not follow each
    /// other, because refused clients return in waves.
    private static let sheddingSamplesMinimum: Int = 10
    private static let samplesMaximum: Int = 30
    /// It is over after so many samples without shedding.
    private static let calmSamplesCount: Int = 5

    /// The oldest first.
    private var samples: [Sample] = []

    package init() {}

    /// Call it once a second.
    ///
    /// - Parameters:
    ///   - shedCount: all that the node has shed since its start.
    ///   - isBehind: whether it cannot keep up with reading its own clients.
    package mutating func note(shedCount: UInt64, isBehind: Bool) {
        let isShedding: Bool = isBehind || shedCount > samples.last?.shedCount ?? 0
        if samples.count == Self.samplesMaximum { samples.removeFirst() }
        samples.append(Sample(shedCount: shedCount, isBehind: isBehind, isShedding: isShedding))
    }

    /// A node that sheds load although it keeps up waits for the groups' leaders. Its symptom then
    /// names no node.
    package func symptom(on node: NodeID) -> Symptom? {
        let sheddingCount: Int = samples.count(where: \.isShedding)
        guard sheddingCount >= Self.sheddingSamplesMinimum,
            samples.suffix(Self.calmSamplesCount).contains(where: \.isShedding)
        else { return nil }
        var symptom: Symptom = Symptom(.nodeOverloaded)
        symptom.seconds = UInt32(sheddingCount)
        if samples.count(where: \.isBehind) * 2 >= sheddingCount {
            symptom.node = node
            symptom.detail = "gets more requests than it can process, and sheds load"
        }
        return symptom
    }
}
