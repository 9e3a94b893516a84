// Only Linux has the C module. Tests define `PORTABLE` to build as for other systems.
#if os(Linux) && !PORTABLE
    private import CSystem
#endif

// Functions for text that is stored as UTF-8.
extension Bytes {
    /// Where `byte` first occurs.
    public func offset(of byte: UInt8) -> Int? {
        withUnsafeBytes { bytes in
            #if os(Linux) && !PORTABLE
                guard let start = bytes.baseAddress,
                    let found = memchr(start, Int32(byte), bytes.count)
                else { return nil }
                return UnsafeRawPointer(found) - start
            #else
                return bytes.firstIndex(of: byte)
            #endif
        }
    }

    /// The bytes before and after the first `separator`. If there is no separator, `before` has all
    /// bytes and `after` is nil.
    public func cut(at separator: UInt8) -> (before: Bytes, after: Bytes?) {
        guard let offset = offset(of: separator) else { return (self, nil) }
        return (slice(0..<offset), suffix(from: offset + 1))
    }

    /// The number of Unicode scalars in this UTF-8: all bytes except the continuation bytes, which
    /// begin with the bits 10. O(n).
    public var unicodeScalarsCount: Int {
        withUnsafeBytes { bytes in
            bytes.reduce(0) { count, byte in byte & 0xC0 == 0x80 ? count : count + 1 }
        }
    }

    /// Returns the first `count` scalars of this UTF-8, or all if there are fewer. The result
    /// shares storage.
    public func prefix(unicodeScalars count: Int) -> Bytes {
        guard self.count > count else { return self }
        let end = withUnsafeBytes { bytes in
            var left = count
            for index in 0..<bytes.count where bytes[index] & 0xC0 != 0x80 {
                if left == 0 { return index }
                left -= 1
            }
            return bytes.count
        }
        return slice(0..<end)
    }

    /// The value of these decimal digits. Nil if there is any other character or a leading zero, or
    /// if the number does not fit 64 bits.
    public var decimalNumber: UInt64? {
        guard count > 0, count <= 20 else { return nil }
        return withUnsafeBytes { bytes in
            if bytes[0] == UInt8(ascii: "0"), bytes.count > 1 { return nil }
            var number: UInt64 = 0
            for byte in bytes {
                let digit = byte &- UInt8(ascii: "0")
                guard digit <= 9 else { return nil }
                let (product, overflows) = number.multipliedReportingOverflow(by: 10)
                let (sum, carries) = product.addingReportingOverflow(UInt64(digit))
                if overflows || carries { return nil }
                number = sum
            }
            return number
        }
    }

    /// The value of these 16 lower-case hexadecimal digits; nil for anything else.
    public var hexNumber: UInt64? {
        guard count == 16 else { return nil }
        return withUnsafeBytes { bytes in
            var number: UInt64 = 0
            for byte in bytes {
                switch byte {
                case UInt8(ascii: "0")...UInt8(ascii: "9"):
                    number = number << 4 | UInt64(byte - UInt8(ascii: "0"))
                case UInt8(ascii: "a")...UInt8(ascii: "f"):
                    number = number << 4 | UInt64(byte - UInt8(ascii: "a") + 10)
                default: return nil
                }
            }
            return number
        }
    }
}
