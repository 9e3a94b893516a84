import ClientCore
import Testing

@Suite("Chunks of files")
struct ChunkSizeTests {
    @Test func `get smaller after each failure, down to what the cluster takes`() {
        var size = ChunkSize()
        size.adapt(to: .zero)
        var tried = [size.bytes]
        while size.shrink(below: size.bytes) { tried.append(size.bytes) }
        #expect(tried == [2 << 20, 512 << 10, 128 << 10, 64 << 10])
    }

    @Test(arguments: [25_000.0, 50_000, 1e6])
    func `arrive within the 12 seconds that a client waits`(bytesPerSecond: Double) {
        var size = ChunkSize()
        for _ in 0..<5 {
            let duration = Duration.seconds(Double(size.bytes) / bytesPerSecond)
            #expect(duration < .seconds(12))
            size.adapt(to: duration)
        }
        #expect(Double(size.bytes) > 2 * bytesPerSecond)
    }

    @Test func `stay below a size that has failed`() {
        var size = ChunkSize()
        _ = size.shrink(below: 1 << 20)
        size.adapt(to: .zero)
        #expect(size.bytes == 512 << 10)
    }

    @Test func `follow the chunk that has failed, which may be the short last one`() {
        var size = ChunkSize()
        let results = [size.shrink(below: 300_000), size.bytes == 75_000, size.shrink(below: 10)]
        #expect(results == [true, true, false])
    }
}
