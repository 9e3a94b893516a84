import Base
import Settings
import SystemIO

/// One file of the secret directory. `TextFile` decodes it, and it may have any line endings.
struct SecretFile {
    private static let bytesMaximum = 65_536

    let path: String

    init(_ name: String, in directory: String) { path = Path.join(directory, name) }

    init(path: String) { self.path = path }

    private var name: Substring { path.split(separator: "/").last ?? "" }

    var isMissing: Bool { FileAccess.isMissing(path) }

    func failure(_ message: String) -> SecretsFailure {
        SecretsFailure(path: path, message: message)
    }

    static func expectPrivate(_ path: String) throws(SecretsFailure) {
        guard !FileAccess.isMissing(path) else {
            throw SecretsFailure(
                path: path, message: "does not exist: create it with \"clusterctl secrets create\"",
                isMissing: true)
        }
        try SecretsFailure.naming(path) { () throws(FileAccess.Failure) in
            try FileAccess.expectPrivate(path)
        }
    }

    /// A failure that says where to get a push service's secret, if this file is missing. Nil for
    /// Web Push, whose key the cluster makes itself.
    func absence(for provider: PushProvider) -> SecretsFailure? {
        let source: String? =
            switch provider {
            case .webPush: nil
            case .fcm: "the JSON file of a service account of your Firebase project"
            case .apns: "the .p8 file of your key for APNs"
            }
        return source.flatMap(absence(of:))
    }

    /// A failure if this password file is missing. The file has the name of a section of the
    /// configuration, such as `mail`, and holds the password of that section's `user`.
    var absenceOfPassword: SecretsFailure? {
        absence(of: "the password of \"user\" in \"\(name)\"")
    }

    private func absence(of source: String) -> SecretsFailure? {
        guard isMissing else { return nil }
        return SecretsFailure(
            path: path,
            message: "does not exist: copy \(source) there, readable by its owner alone",
            isMissing: true)
    }

    // MARK: Reading

    /// All lines, also empty ones, with their blanks.
    func lines() throws(SecretsFailure) -> [Substring] {
        try Self.expectPrivate(path)
        return try text().split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    }

    /// The content, whatever the file's owner and mode are.
    func text() throws(SecretsFailure) -> String {
        let bytes = try SecretsFailure.naming(path) { () throws(FileAccess.Failure) in
            try FileAccess.read(path, bytesMaximum: Self.bytesMaximum)
        }
        do throws(TextFile.Failure) {
            return String(decoding: try TextFile.utf8(Bytes(bytes)).array, as: UTF8.self)
        } catch { throw failure(error.description) }
    }

    /// The lines that are not blank, without the blanks around them.
    func trimmedLines() throws(SecretsFailure) -> [String] {
        try lines().map(Self.trimmed).filter { !$0.isEmpty }
    }

    /// The 32 bytes that the file has as hexadecimal digits.
    func key() throws(SecretsFailure) -> Bytes {
        try Self.expectPrivate(path)
        return try key(in: text())
    }

    /// Like `key()`, for content that has been read already.
    func key(in text: String) throws(SecretsFailure) -> Bytes {
        let lines = text.split(whereSeparator: \.isNewline).map(Self.trimmed).filter { !$0.isEmpty }
        guard lines.count == 1, let key = HexDigits.decode(lines[0]),
            key.count == Secrets.secretBytes
        else {
            throw failure(
                "must contain 64 hexadecimal digits and nothing else, but \(Self.flaw(of: lines))")
        }
        // Rejects what people type by hand: a repeated digit, or counting.
        guard Set(key.array).count >= Secrets.secretBytes / 2 else {
            throw failure(
                "contains an example, not a secret: remove it and run"
                    + " \"clusterctl secrets create\"")
        }
        return key
    }

    /// Removes the blanks around a line. It also drops zero-width characters, and the Ctrl-Z with
    /// which `copy` on Windows ends a file.
    static func trimmed(_ line: Substring) -> String {
        func isBlank(_ scalar: Unicode.Scalar) -> Bool {
            scalar.properties.isWhitespace
                || [.control, .format].contains(scalar.properties.generalCategory)
        }
        var rest = line.unicodeScalars.drop(while: isBlank)
        while let last = rest.last, isBlank(last) { rest.removeLast() }
        return String(rest)
    }

    /// Describes what is wrong with the lines, without showing any digit of the secret.
    private static func flaw(of lines: [String]) -> String {
        guard let line = lines.first else { return "it is empty" }
        guard lines.count == 1 else { return "it has \(lines.count) lines" }
        for (index, scalar) in line.unicodeScalars.enumerated()
        where !scalar.properties.isASCIIHexDigit {
            let kind =
                switch scalar {
                case "\"", "'": "a quotation mark"
                case " ", "\t": "a blank"
                default: "no such digit"
                }
            return "character \(index + 1) is \(kind)"
        }
        return "it has \(line.count) digits"
    }

    // MARK: Writing

    func newKey() throws(SecretsFailure) -> Bytes {
        try SecretsFailure.naming(path) { () throws(FileAccess.Failure) in
            Bytes(try FileAccess.randomBytes(Secrets.secretBytes))
        }
    }

    /// Creates the file, which must not exist yet.
    func create(lines: [String]) throws(SecretsFailure) {
        try SecretsFailure.naming(path) { () throws(FileAccess.Failure) in
            try FileAccess.createSecret(path, lines.map { $0 + "\n" }.joined())
        }
    }

    /// Replaces the file atomically, so that no reader and no crash finds half of it.
    func replace(lines: [String]) throws(SecretsFailure) {
        let draft = SecretFile(path: path + ".new")
        try draft.removeIfAny()
        try draft.create(lines: lines)
        try draft.move(to: self)
    }

    func move(to other: SecretFile) throws(SecretsFailure) {
        try SecretsFailure.naming(path) { () throws(FileAccess.Failure) in
            try FileAccess.move(path, to: other.path)
        }
    }

    func removeIfAny() throws(SecretsFailure) {
        guard !isMissing else { return }
        try SecretsFailure.naming(path) { () throws(FileAccess.Failure) in
            try FileAccess.remove(path)
        }
    }

    func ageSeconds() throws(SecretsFailure) -> Int {
        try SecretsFailure.naming(path) { () throws(FileAccess.Failure) in
            try FileAccess.age(of: path)
        }
    }
}
