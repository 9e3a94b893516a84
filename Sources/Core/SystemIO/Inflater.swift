public import Base
import Glibc

/// Unpacks one DEFLATE stream (RFC 1951) with the system's zlib.
public final class Inflater {
    /// The positions of fields in zlib's struct z_stream, which we treat as an array of
    /// machine words. `count` is the struct's size. Source: zlib.h.
    enum Word {
        static let (input, inputCount, output, outputCount, count) = (0, 1, 3, 4, 14)
    }

    private typealias Stream = UnsafeMutablePointer<UInt>

    private let stream: Stream
    private let inflate: @convention(c) (Stream, Int32) -> Int32
    private let end: @convention(c) (Stream) -> Int32
    private let crc32: @convention(c) (UInt, UnsafeRawPointer?, UInt32) -> UInt

    public init() throws(SystemCallFailure) {
        typealias Begin = @convention(c) (Stream, Int32, UnsafePointer<CChar>, Int32) -> Int32
        guard let library = SharedLibrary("libz.so.1"),
            let begin: Begin = library.find("inflateInit2_"),
            let inflate: @convention(c) (Stream, Int32) -> Int32 = library.find("inflate"),
            let end: @convention(c) (Stream) -> Int32 = library.find("inflateEnd"),
            let crc32: @convention(c) (UInt, UnsafeRawPointer?, UInt32) -> UInt =
                library.find("crc32")
        else { throw SystemCallFailure("dlopen", code: ENOENT, subject: "libz.so.1") }
        (self.inflate, self.end, self.crc32) = (inflate, end, crc32)
        stream = .allocate(capacity: Word.count)
        stream.initialize(repeating: 0, count: Word.count)
        // The window has 2^15 bytes, and the minus means that the stream has no header. "1" is the
        // major version of zlib that this code expects.
        guard begin(stream, -15, "1", Int32(Word.count * MemoryLayout<UInt>.size)) == 0 else {
            throw SystemCallFailure("inflateInit2", code: ENOMEM)
        }
    }

    deinit {
        _ = end(stream)
        stream.deallocate()
    }

    /// Unpacks up to `count` bytes, and drops from `input` what it has used.
    ///
    /// - Returns: nil if the stream is damaged, or cannot go on with this input.
    public func unpack(_ input: inout Bytes, upTo count: Int) -> Bytes? {
        var output = [UInt8](repeating: 0, count: count)
        let status = input.withUnsafeBytes { source in
            output.withUnsafeMutableBytes { target in
                stream[Word.input] = UInt(bitPattern: source.baseAddress)
                stream[Word.inputCount] = UInt(source.count)
                stream[Word.output] = UInt(bitPattern: target.baseAddress)
                stream[Word.outputCount] = UInt(count)
                return inflate(stream, 0)
            }
        }
        let used = input.count - Int(stream[Word.inputCount])
        output.removeLast(Int(stream[Word.outputCount]))
        input = input.suffix(from: used)
        // 0 is Z_OK, and 1 is Z_STREAM_END.
        return (0...1).contains(status) && used + output.count > 0 ? Bytes(output) : nil
    }

    /// Continues the CRC-32 with which zip files check their content. It begins with 0.
    public func checksum(of bytes: Bytes, after sum: UInt32) -> UInt32 {
        guard !bytes.isEmpty else { return sum }
        return bytes.withUnsafeBytes { UInt32(crc32(UInt(sum), $0.baseAddress, UInt32($0.count))) }
    }
}
