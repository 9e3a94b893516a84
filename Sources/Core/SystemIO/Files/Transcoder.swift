public import Base
import Glibc

/// Turns the pieces of a text into UTF-8, with iconv(3).
public final class Transcoder {
    private let handle: iconv_t
    /// The beginning of a character at the end of the last piece.
    public private(set) var unfinished: [UInt8] = []

    /// Nil if the system does not know the encoding.
    public init?(from encoding: String) {
        guard let handle = iconv_open("UTF-8", encoding), Int(bitPattern: handle) != -1 else {
            return nil
        }
        self.handle = handle
    }

    deinit { iconv_close(handle) }

    /// Converts the next piece. After an invalid byte, the result ends with a byte that is invalid
    /// in UTF-8, so the caller refuses that line.
    public func convert(_ piece: Bytes) -> Bytes {
        var input = unfinished + piece.array
        var output = [UInt8](repeating: 0, count: 4 * input.count + 16)
        var (inputLeft, outputLeft) = (input.count, output.count)
        let isValid = input.withUnsafeMutableBytes { source in
            output.withUnsafeMutableBytes { target in
                var from = source.baseAddress?.assumingMemoryBound(to: CChar.self)
                var to = target.baseAddress?.assumingMemoryBound(to: CChar.self)
                return iconv(handle, &from, &inputLeft, &to, &outputLeft) >= 0 || errno == EINVAL
            }
        }
        output.removeLast(outputLeft)
        unfinished = isValid ? input.suffix(inputLeft) : []
        return Bytes(isValid ? output : output + [0xFF])
    }

    /// Ends a text, and returns what is left of it. For a code page with combining marks, such as
    /// CP1258, iconv holds each letter back until it has seen the next byte.
    public func finish() -> Bytes {
        var output: [UInt8] = Array(repeating: 0, count: 16)
        var outputLeft: Int = output.count
        let result: Int = output.withUnsafeMutableBytes { target in
            var to: UnsafeMutablePointer<CChar>? =
                target.baseAddress?.assumingMemoryBound(to: CChar.self)
            return iconv(handle, nil, nil, &to, &outputLeft)
        }
        invariant(result >= 0, "iconv has held back more than one letter")
        return Bytes(Array(output.dropLast(outputLeft)))
    }
}
