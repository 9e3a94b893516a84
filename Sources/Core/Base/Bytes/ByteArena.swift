// Only Linux has the C module. Tests define `PORTABLE` to build as for other systems.
#if os(Linux) && !PORTABLE
    import CSystem
#endif

/// Makes small `Bytes` as slices of shared blocks, so that many of them cost one allocation.
///
/// Use it for values that are freed at about the same time: a block stays in memory as long as any
/// of its slices does.
///
/// Each byte of a block is written once, before a slice has it, so slices never change. The block
/// itself counts its used bytes, atomically. So copies of an arena never get the same bytes.
public struct ByteArena: Sendable {
    private static let counterBytes = MemoryLayout<Int>.size

    private let blockBytes: Int
    /// The current block. Its first bytes are a counter: the offset of its first free byte.
    private var block: [UInt8] = []
    /// A value is written here first, because its size is not known in advance.
    @usableFromInline var scratch = ByteWriter()

    /// - Parameter blockBytes: the size of a block. A value that is larger than half a block gets a
    ///   buffer of its own.
    public init(blockBytes: Int = 4 << 10) {
        invariant(blockBytes >= 2 * Self.counterBytes, "blocks of \(blockBytes) bytes")
        self.blockBytes = blockBytes
    }

    /// Returns what `body` writes.
    @inlinable
    public mutating func make(_ body: (inout ByteWriter) -> Void) -> Bytes {
        body(&scratch)
        return takeScratch()
    }

    @inlinable
    public mutating func encode(_ value: some ByteCodable) -> Bytes {
        make { value.encode(into: &$0) }
    }

    /// Moves the bytes of `scratch` into a block, and returns them.
    @usableFromInline
    mutating func takeScratch() -> Bytes {
        let count = scratch.count
        guard count <= blockBytes / 2 else { return scratch.take() }
        let start = claim(count)
        withBlock { block in
            scratch.withUnsafeBytes {
                UnsafeMutableRawBufferPointer(rebasing: block[start...]).copyMemory(from: $0)
            }
        }
        scratch.clear()
        return Bytes(storage: block, start: start, end: start + count)
    }

    /// Returns the offset of `count` unused bytes, in a new block if need be.
    private mutating func claim(_ count: Int) -> Int {
        // Other systems lack the atomic counter, so each value gets a new block there. Only the
        // client library runs on them, and it uses no arena.
        #if os(Linux) && !PORTABLE
            if !block.isEmpty {
                let start = withBlock { csystem_fetch_add($0.baseAddress, count) }
                if start + count <= blockBytes { return start }
            }
        #endif
        block = ByteWriter.allocate(blockBytes)
        withBlock { $0.storeBytes(of: Self.counterBytes + count, as: Int.self) }
        return Self.counterBytes
    }

    /// Lends the block for writing, although slices share it.
    private func withBlock<Result>(_ body: (UnsafeMutableRawBufferPointer) -> Result) -> Result {
        block.withUnsafeBytes { body(UnsafeMutableRawBufferPointer(mutating: $0)) }
    }
}
