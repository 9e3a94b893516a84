import Base

// Helpers for arrays that serve as queues of requests. The requests are in ascending order, and
// most are removed at the front.

extension Array {
    /// Removes the elements before `head`, which have left the queue, once they are half of the
    /// array and at least 64, or all of it. Removing them one by one would move all the others
    /// every time.
    @inline(__always) mutating func removeUsed(before head: inout Int) {
        guard head == count || head >= 64 && head * 2 >= count else { return }
        removeFirst(head)
        head = 0
    }
}

extension Range<Int> {
    /// The position in this range whose request is `wanted`. `request` gives the request at a
    /// position.
    @inline(__always) func position(of wanted: RequestID, request: (Int) -> RequestID) -> Int? {
        guard let first else { return nil }
        if request(first) == wanted { return first }
        let position = lowerBound { request($0) < wanted }
        return position < upperBound && request(position) == wanted ? position : nil
    }
}
