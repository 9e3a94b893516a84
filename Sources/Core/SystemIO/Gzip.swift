public import Base
import Glibc

/// Compresses a body for `Content-Encoding: gzip` (RFC 1952) with the system's zlib.
public struct Gzip: Sendable {
    private typealias Word = Inflater.Word
    private typealias Stream = UnsafeMutablePointer<UInt>
    private typealias Begin =
        @convention(c) (Stream, Int32, Int32, Int32, Int32, Int32, UnsafePointer<CChar>, Int32) ->
        Int32

    private let begin: Begin
    private let bound: @convention(c) (Stream, UInt) -> UInt
    private let deflate: @convention(c) (Stream, Int32) -> Int32
    private let end: @convention(c) (Stream) -> Int32

    public init() throws(SystemCallFailure) {
        guard let library: SharedLibrary = SharedLibrary("libz.so.1"),
            let begin: Begin = library.find("deflateInit2_"),
            let bound: @convention(c) (Stream, UInt) -> UInt = library.find("deflateBound"),
            let deflate: @convention(c) (Stream, Int32) -> Int32 = library.find("deflate"),
            let end: @convention(c) (Stream) -> Int32 = library.find("deflateEnd")
        else { throw SystemCallFailure("dlopen", code: ENOENT, subject: "libz.so.1") }
        (self.begin, self.bound, self.deflate, self.end) = (begin, bound, deflate, end)
    }

    public func compress(_ input: Bytes) -> Bytes {
        let stream: Stream = .allocate(capacity: Word.count)
        stream.initialize(repeating: 0, count: Word.count)
        defer { stream.deallocate() }
        // The level, method, window, memory level and strategy are zlib's defaults, but 16 is added
        // to the window's 15 bits for a gzip header.
        let streamBytes: Int32 = Int32(Word.count * MemoryLayout<UInt>.size)
        var status: Int32 = begin(stream, 6, 8, 15 + 16, 8, 0, "1", streamBytes)
        invariant(status == 0, "deflateInit2 returned \(status)")
        defer { _ = end(stream) }

        var output: [UInt8] = Array(repeating: 0, count: Int(bound(stream, UInt(input.count))))
        status = input.withUnsafeBytes { source in
            output.withUnsafeMutableBytes { target in
                stream[Word.input] = UInt(bitPattern: source.baseAddress)
                stream[Word.inputCount] = UInt(source.count)
                stream[Word.output] = UInt(bitPattern: target.baseAddress)
                stream[Word.outputCount] = UInt(target.count)
                // 4 is Z_FINISH. With room for `bound` bytes, it returns 1, Z_STREAM_END.
                return deflate(stream, 4)
            }
        }
        invariant(status == 1, "deflate returned \(status)")
        // The copy frees the unused room, which is most of the array.
        return Bytes(Array(output.dropLast(Int(stream[Word.outputCount]))))
    }
}
