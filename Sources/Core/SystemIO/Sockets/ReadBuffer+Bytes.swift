extension ReadBuffer {
    /// Passes the first `count` bytes without copying them. They are valid until the next read.
    public func withBytes<Result>(
        _ count: Int, _ body: (UnsafeRawBufferPointer) -> Result
    ) -> Result {
        body(UnsafeRawBufferPointer(rebasing: space[..<count]))
    }
}
