import Base

/// The key that signs tokens, and the keys that are also accepted during a rotation, which replaces
/// that key without logging anybody out. A rotation has three steps: nodes accept a new key, then
/// they sign with it and still accept the old one, and at last they drop the old one.
///
/// If the signing key leaks, replacing its file `tokens` must invalidate all tokens, even in the
/// middle of a rotation. So another key is accepted only together with the signing key that it was
/// rotated with. The file `tokens-rotation` has a hash of each such pair. Earlier releases neither
/// write nor read that file. Without it, another key is accepted unless `tokens` was written later.
struct TokenKeys {
    /// The key that will sign tokens.
    static let nextFile = "tokens-next"
    /// The key that signed tokens before.
    static let previousFile = "tokens-previous"
    static let pairsFile = "tokens-rotation"
    /// Files that were written within this time of each other count as copied together.
    private static let copySeconds = 60

    let signing: Bytes
    private(set) var next: Bytes?
    private(set) var previous: Bytes?
    /// A sentence for each key that is ignored.
    private(set) var warnings: [String] = []
    private let directory: String

    init(in directory: String) throws(SecretsFailure) {
        self.directory = directory
        signing = try SecretFile(Secrets.tokensFile, in: directory).key()
        next = try acceptedKey(in: file(Self.nextFile))
        previous = try acceptedKey(in: file(Self.previousFile))
    }

    private func file(_ name: String) -> SecretFile { SecretFile(name, in: directory) }

    private mutating func acceptedKey(in other: SecretFile) throws(SecretsFailure) -> Bytes? {
        guard !other.isMissing else { return nil }
        let key = try other.key()
        // The two keys are equal after an interrupted step, or if the directory was copied over an
        // older one whose `tokens-next` stayed.
        guard key != signing else { return nil }
        let pairs = file(Self.pairsFile)
        let cause: String
        if pairs.isMissing {
            let lead = try other.ageSeconds() - file(Secrets.tokensFile).ageSeconds()
            if lead <= Self.copySeconds { return key }
            cause =
                "the file tokens is \(lead) s newer (if its key is unchanged, touch \(other.path))"
        } else {
            if try pairs.trimmedLines().contains(pair(with: key)) { return key }
            cause = "its rotation has ended, or tokens was replaced since"
        }
        warnings.append("\(other.path) is ignored, and its tokens are void: \(cause)")
        return nil
    }

    /// The hash of the pair. It is the same whichever of the two keys signs.
    private func pair(with key: Bytes) -> String {
        HexDigits.encode(HMAC(key: min(signing, key)).code(for: max(signing, key)))
    }

    /// Takes the next step of a rotation. If it is interrupted, the accepted keys are those from
    /// before the step or those from after it.
    ///
    /// - Parameter lifetime: how many seconds the old key's tokens stay valid.
    func rotate(lifetime: Int) throws(SecretsFailure) -> Secrets.Rotation {
        let (nextFile, previousFile) = (file(Self.nextFile), file(Self.previousFile))
        let hasPairs = !file(Self.pairsFile).isMissing
        if let next {
            try accept([next])
            try previousFile.replace(lines: [HexDigits.encode(signing)])
            try nextFile.move(to: file(Secrets.tokensFile))
            return .switched
        }
        // Begin a new rotation, unless one from an earlier version still lacks its last step. That
        // step is taken even if its old key is ignored.
        if previous == nil, hasPairs || previousFile.isMissing {
            try previousFile.removeIfAny()
            let key = try nextFile.newKey()
            try accept([key])
            try nextFile.replace(lines: [HexDigits.encode(key)])
            return .prepared
        }
        let left = lifetime - (try previousFile.ageSeconds())
        if let previous, left > 0 {
            if !hasPairs { try accept([previous]) }
            let days = (left + 86_399) / 86_400
            throw previousFile.failure(
                "is still needed for \(days) days: tokens that it signed are valid")
        }
        try Self.endRotation(in: directory)
        return .finished
    }

    /// Records in the file of pairs that these keys are accepted beside the signing key.
    private func accept(_ keys: [Bytes]) throws(SecretsFailure) {
        try file(Self.pairsFile).replace(lines: keys.map(pair(with:)))
    }

    /// Removes the other keys, and leaves an empty file of pairs. Copying the directory to another
    /// machine may leave the old key files there. The empty file makes that machine ignore them.
    static func endRotation(in directory: String) throws(SecretsFailure) {
        let keys = [nextFile, previousFile].map { SecretFile($0, in: directory) }
        guard keys.contains(where: { !$0.isMissing }) else { return }
        try SecretFile(pairsFile, in: directory).replace(lines: [])
        for key in keys { try key.removeIfAny() }
    }
}
