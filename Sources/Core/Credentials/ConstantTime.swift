public import Base

/// Compares secrets in a time that does not reveal where they differ.
public enum ConstantTime {
    /// Whether both have the same bytes. Always reads every byte of the longer one.
    ///
    /// The time depends on the lengths, which are not secret.
    public static func equal(_ left: Bytes, _ right: Bytes) -> Bool {
        left.withUnsafeBytes { left in
            right.withUnsafeBytes { right in
                var difference = UInt8(left.count == right.count ? 0 : 1)
                let common = min(left.count, right.count)
                for index in 0..<common { difference |= left[index] ^ right[index] }
                for index in common..<max(left.count, right.count) {
                    let first = index < left.count ? left[index] : 0
                    let second = index < right.count ? right[index] : 0
                    difference |= first ^ second
                }
                return difference == 0
            }
        }
    }
}
