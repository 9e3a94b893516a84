extension Array {
    /// Makes room for one more element, and grows a full array by only an eighth.
    ///
    /// An array that doubles leaves up to half of its memory unused. That adds up if each account
    /// has such an array: five elements would take the room of eight.
    @inlinable
    public mutating func reserveOneMore() {
        if count == capacity { reserveCapacity(count + count / 8 + 1) }
    }
}
