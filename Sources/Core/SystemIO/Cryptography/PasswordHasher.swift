public import Base
import CSystem
import Glibc

/// Hashes passwords with yescrypt (`crypt_r`), which is slow by design. Use it on a worker thread:
/// a hash takes tens of milliseconds and, at the default cost, 16 MiB.
public struct PasswordHasher: Sendable {
    /// A hash that no password matches. A log-in with an unknown name is checked against it, so
    /// that it takes as long as one with a known name.
    public let decoyHash: String
    private let cost: UInt

    /// The longest password.
    public static let passwordBytesMaximum = 511

    /// - Parameter cost: 1 to 11. Each step doubles time and memory; 5 is the system's default.
    public init(cost: Int = 5) throws(SystemCallFailure) {
        guard (1...11).contains(cost) else {
            throw SystemCallFailure("crypt_gensalt_rn", code: EINVAL, subject: "cost \(cost)")
        }
        self.cost = UInt(cost)
        // The decoy is the hash of 32 random characters, which nobody knows.
        let random = SystemRandom.bytes(16).flatMap { [$0 >> 4 | 0x40, $0 & 0xF | 0x40] }
        decoyHash = try Self.hash(Bytes(random), cost: UInt(cost))
    }

    /// Hashes a password with a new salt, in the form of `/etc/shadow`: `$y$j9T$salt$hash`.
    ///
    /// - Throws: for a password that is empty, too long, or contains a zero byte.
    public func hash(_ password: Bytes) throws(SystemCallFailure) -> String {
        try Self.hash(password, cost: cost)
    }

    /// Whether `hash` is the hash of `password`.
    ///
    /// Supports all methods of the system's `crypt`, PBKDF2, and bcrypt of a SHA-256. The time of
    /// the comparison does not depend on where the hashes differ.
    ///
    /// - Throws: if the system lacks the memory or the method, or the hash is invalid.
    public static func verify(_ password: Bytes, against hash: String) throws(SystemCallFailure)
        -> Bool
    {
        if let derived = PBKDF2Hash(hash) {
            return areEqual(derived.key, try derived.key(of: password))
        }
        guard let found = try crypt(password, setting: hash) else { return false }
        if areEqual(Array(hash.utf8), Array(found.utf8)) { return true }
        // Rocket.Chat applies bcrypt, whose hashes begin with `$2`, to the SHA-256 of a password.
        // Its hashes do not say so, so try that too.
        guard hash.hasPrefix("$2") else { return false }
        let digest = HexDigits.encode(SHA256.hash(password))
        let second = try crypt(Bytes(digest), setting: hash) ?? ""
        return areEqual(Array(hash.utf8), Array(second.utf8))
    }

    private static func areEqual(_ expected: [UInt8], _ actual: [UInt8]) -> Bool {
        guard expected.count == actual.count else { return false }
        var difference: UInt8 = 0
        for position in expected.indices { difference |= expected[position] ^ actual[position] }
        return difference == 0
    }

    private static func hash(_ password: Bytes, cost: UInt) throws(SystemCallFailure) -> String {
        let random = SystemRandom.bytes(16).map { CChar(bitPattern: $0) }
        var setting = [CChar](repeating: 0, count: Int(CRYPT_GENSALT_OUTPUT_SIZE))
        let made = crypt_gensalt_rn(
            "$y$", cost, random, Int32(random.count), &setting, Int32(setting.count))
        guard made != nil else { throw .last("crypt_gensalt_rn") }
        let text = String(
            decoding: setting.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
        guard let hash = try crypt(password, setting: text) else {
            throw SystemCallFailure("crypt_r", code: EINVAL)
        }
        return hash
    }

    /// Nil for a password that cannot have a hash.
    private static func crypt(_ password: Bytes, setting: String) throws(SystemCallFailure)
        -> String?
    {
        var phrase = password.array.map { CChar(bitPattern: $0) }
        guard (1...passwordBytesMaximum).contains(phrase.count), !phrase.contains(0) else {
            return nil
        }
        phrase.append(0)
        // 32 KiB are too much for the stack of a small thread.
        let data = UnsafeMutablePointer<crypt_data>.allocate(capacity: 1)
        memset(data, 0, MemoryLayout<crypt_data>.size)
        defer {
            memset(data, 0, MemoryLayout<crypt_data>.size)
            data.deallocate()
        }
        // `crypt_r` reports failures as "*0" or "*1".
        guard let result = crypt_r(phrase, setting, data), result.pointee != UInt8(ascii: "*")
        else { throw .last("crypt_r") }
        return String(cString: result)
    }
}
