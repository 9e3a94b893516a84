import Glibc
import SystemIO
import TestSupport
import Testing

@Suite("Queued output", .needsOwnProcess)
struct QueuedOutputTests {
    @Test(arguments: [0, O_NONBLOCK])
    func `drops lines before a full pipe, and writes all that it took`(flags: Int32) throws {
        var ends: [Int32] = [0, 0]
        try #require(pipe(&ends) == 0 && fcntl(ends[1], F_SETFL, flags) == 0)
        defer { for end in ends { close(end) } }
        let output = try QueuedOutput.start(to: ends[1], bytesMaximum: 3 << 20)
        // No pipe holds one of them.
        let line = String(repeating: "x", count: 5 << 18)
        #expect([line, line, line, "short"].map(output.offer) == [true, true, false, false])
        #expect(!output.flush(timeout: .milliseconds(5)))

        var buffer = [UInt8](repeating: 0, count: 1 << 16)
        var left = 2 * line.utf8.count
        while left > 0 {
            let count = read(ends[0], &buffer, buffer.count)
            try #require(count > 0)
            left -= count
        }
        #expect(output.flush(timeout: .seconds(60)))
        #expect(output.offer("again") && output.flush(timeout: .seconds(60)))
        #expect(read(ends[0], &buffer, buffer.count) == 5)
    }
}
