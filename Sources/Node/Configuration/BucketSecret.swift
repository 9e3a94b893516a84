/// Reads the secret `bucket`, which has the `AWS_` variables with which a node reaches the S3
/// bucket for attachments. It may also have `ROOKERY_RENAMED_BUCKET`, for a bucket that was copied
/// under another name.
public enum BucketSecret {
    public static func path(in directory: String) -> String { Path.join(directory, "bucket") }

    /// The variables' values by name; nil if the file does not exist. Failures quote nothing from
    /// the file.
    public static func variables(in directory: String) throws(SecretsFailure) -> [String: String]? {
        let file = SecretFile(path: path(in: directory))
        guard !file.isMissing else { return nil }
        var variables: [String: String] = [:]
        for (number, line) in zip(1..., try file.lines().map(SecretFile.trimmed))
        where !line.isEmpty && !line.hasPrefix("#") {
            guard let (name, value) = assignment(in: line) else {
                throw file.failure("must contain AWS_NAME=value in line \(number)")
            }
            guard variables.updateValue(value, forKey: name) == nil else {
                throw file.failure("repeats a variable in line \(number)")
            }
        }
        return variables
    }

    /// Parses `NAME=value`. It accepts `export` and quotation marks, so that a shell can read the
    /// same file.
    private static func assignment(in line: String) -> (name: String, value: String)? {
        let rest = line.dropFirst(line.hasPrefix("export ") ? "export ".count : 0)
        guard ["AWS_", "ROOKERY_RENAMED_BUCKET"].contains(where: rest.hasPrefix),
            let sign = rest.firstIndex(of: "=")
        else { return nil }
        var value = SecretFile.trimmed(rest[sign...].dropFirst())
        if let first = value.first, "\"'".contains(first), value.last == first {
            value = String(value.dropFirst().dropLast())
        }
        return (SecretFile.trimmed(rest[..<sign]), value)
    }
}
