import ClientCore
import Testing

@Suite("Chunks of files")
struct ChunkSizeTests {
    @Test func `get smaller after each failure, down to what the cluster takes`() {
        var size = ChunkSize()
        var tried = [size.bytes]
        while size.shrink(below: size.bytes) { tried.append(size.bytes) }
        #expect(tried == [2 << 20, 512 << 10, 128 << 10, 64 << 10])
    }

    @Test func `follow the chunk that has failed, which may be the short last one`() {
        var size = ChunkSize()
        let results = [size.shrink(below: 300_000), size.bytes == 75_000, size.shrink(below: 10)]
        #expect(results == [true, true, false])
    }
}
