public import Base

/// The codes with which a user logs in who has lost the authenticator app.
///
/// Each has 120 secret bits, so a plain SHA-256 is enough to store it.
public enum RecoveryCodes {
    public static let count = 10
    private static let codeBytes = 15

    /// Each code has 24 characters in groups of four.
    ///
    /// - Parameter seed: at least 128 secret bits.
    public static func make(from seed: Bytes) -> [String] {
        let keyed = HMAC(key: seed)
        return (0..<count).map { number in
            let bytes = keyed.code(for: Bytes([UInt8(number)])).slice(0..<codeBytes)
            let digits = Array(Base32.encode(bytes).lowercased())
            return stride(from: 0, to: digits.count, by: 4).map { String(digits[$0..<$0 + 4]) }
                .joined(separator: "-")
        }
    }

    /// The hash that is stored for a code. It ignores case, spaces and dashes.
    public static func hash(of typed: String) -> Bytes {
        let digits = typed.lowercased().filter { !$0.isWhitespace && $0 != "-" }
        return SHA256.hash(Bytes(digits))
    }
}
