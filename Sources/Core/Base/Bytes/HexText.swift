/// Converts numbers to lower-case hexadecimal digits, eight at a time.
public enum HexText {
    /// Returns the eight characters of `number`, the first one in the most significant byte.
    @inlinable @inline(__always)
    public static func characters(of number: UInt32) -> UInt64 {
        // Split the number into halves three times, until each byte has one digit.
        var digits = UInt64(number)
        digits = (digits << 16 | digits) & 0x0000_FFFF_0000_FFFF
        digits = (digits << 8 | digits) & 0x00FF_00FF_00FF_00FF
        digits = (digits << 4 | digits) & 0x0F0F_0F0F_0F0F_0F0F
        // Adding 6 to a digit of 10 or more carries into bit 4, which marks it as a letter.
        let letters = ((digits &+ 0x0606_0606_0606_0606) >> 4) & 0x0101_0101_0101_0101
        let letterOffset = UInt64(UInt8(ascii: "a") - 10 - UInt8(ascii: "0"))
        return digits &+ 0x3030_3030_3030_3030 &+ letters &* letterOffset
    }
}
