import Configuration

/// Finds the command that somebody meant who typed an unknown one.
enum CommandHints {
    /// Words from other cluster tools, and the command that answers the same question.
    private static let synonyms: [(command: String, words: [String])] = [
        ("status", ["health", "healthy", "info", "state", "ping", "endpoint", "quorum"]),
        ("groups", ["leader", "leaders", "raft", "replicas", "partitions"]),
        ("node list", ["member", "members", "peers", "servers", "hosts"]),
        ("problems", ["alarm", "alarms", "alerts", "errors", "doctor"]),
        ("events", ["log", "logs"]),
        ("top", ["stats", "load"]),
        ("user list", ["users", "accounts"]),
        ("backup", ["snapshot", "dump"]),
        ("node add", ["join"]),
        ("node remove", ["leave", "decommission"]),
        ("group transfer", ["move-leader", "failover"]),
        ("storage", ["disk", "disks", "df"]),
        ("page", ["ui", "dashboard"]),
    ]

    /// The end of the error message for `word`, which follows the known words `path`.
    ///
    /// - Parameter expected: the words that may follow `path`.
    static func hint(
        for word: String, after path: [String], expected: [String],
        among commands: [CommandDescription]
    ) -> String {
        let synonym = synonyms.first { $0.words.contains(word.lowercased()) }?.command
        // Such as "drain" for "node drain", or "cluster status" for "status".
        let related = commands.filter {
            $0.name == synonym || (path.isEmpty ? $0.path.last == word : $0.name == word)
        }.map(\.name)
        let misspelt = NearestWord.guess(word, among: expected).map { [$0] } ?? []
        let guesses = related.isEmpty ? misspelt : related
        guard !guesses.isEmpty else {
            return path.isEmpty ? "" : ", use one of: \(expected.joined(separator: ", "))"
        }
        return ", did you mean " + guesses.map { "\"\($0)\"" }.joined(separator: " or ") + "?"
    }
}
