/// Something that calls make true or false, such as "this user is banned".
///
/// A fact is modelled as a regular register: a call may see each value that was written before the
/// call ended, unless a later write was answered before the call began. For example, a send that
/// overlaps a ban may be accepted or refused, but a send that begins after the ban's answer must be
/// refused.
///
/// A stricter model would be wrong. The membership group decides a change and a message group
/// applies it later, so the two disagree until the change is answered.
struct Fact {
    private struct Write {
        let value: Bool
        let by: AccessCall
        /// When the write was answered. Nil if it may take effect at any later time.
        let completed: WorldTime?
        /// Whether the fact surely had the value when the call was answered.
        let isCertain: Bool
    }

    private let initial: Bool
    private var writes: [Write] = []

    init(_ initial: Bool) { self.initial = initial }

    /// The calls that have written the fact, or may have.
    var calls: [AccessCall] { writes.map(\.by) }

    mutating func set(_ value: Bool, by call: AccessCall) { record(value, call, isCertain: true) }

    /// Records a call that writes the value only in some states.
    mutating func maySet(_ value: Bool, by call: AccessCall) {
        record(value, call, isCertain: false)
    }

    private mutating func record(_ value: Bool, _ call: AccessCall, isCertain: Bool) {
        guard call.call.outcome != .fail else { return }
        let completed = call.call.outcome == .ok ? call.call.completed : nil
        writes.append(Write(value: value, by: call, completed: completed, isCertain: isCertain))
    }

    /// The values that the fact may have had at some moment of `times`.
    ///
    /// - Parameter reader: the index of the call whose answer is being checked. Its own write
    ///   cannot explain that answer, and is left out.
    func values(during times: ClosedRange<WorldTime>, for reader: Int?) -> [Bool] {
        let others = writes.filter { $0.by.index != reader }
        let latest = others.filter { write in
            write.isCertain && write.completed.map { $0 <= times.lowerBound } == true
        }.map(\.by.call.invoked).max()
        let current = others.filter { write in
            guard write.by.call.invoked <= times.upperBound else { return false }
            guard let latest, let completed = write.completed else { return true }
            return completed >= latest
        }
        let values = current.map(\.value) + (latest == nil ? [initial] : [])
        return [false, true].filter(values.contains)
    }
}
