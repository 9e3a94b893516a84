import Configuration

/// Guesses which command an operator meant after typing an unknown one.
enum CommandHints {
    /// Words from other cluster tools, and the command that answers the same question.
    private static let synonyms: [(command: String, words: [String])] = [
        ("status", ["health", "healthy", "info", "state", "ping", "endpoint", "quorum"]),
        ("groups", ["leader", "leaders", "term", "terms", "election", "elections", "raft"]),
        ("groups", ["lag", "lags", "behind", "replica", "replicas", "replication", "partitions"]),
        ("groups", ["follower", "followers", "voters", "learners", "commit", "consensus"]),
        ("ring", ["hash", "hashring", "hash-ring", "arc", "arcs", "slots"]),
        ("ring owner", ["where", "whereis", "which", "home", "node", "locate", "lookup", "find"]),
        ("znode ls", ["zk", "zookeeper", "tree"]),
        ("node list", ["nodes", "member", "members", "peers", "servers", "hosts"]),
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

    /// Words for starting and stopping nodes, which this program does not do.
    private static let processWords = ["start", "stop", "restart", "kill", "up", "down"]
    /// A word of up to this many letters is only corrected to a command with the same first letter.
    /// Two edits would turn it into almost any other word, such as "lag" into "page".
    private static let shortWordCountMaximum = 4

    /// The end of the error message for `word`, which follows the known words `path`.
    ///
    /// - Parameter expected: the words that may follow `path`.
    static func hint(
        for word: String, after path: [String], expected: [String],
        among commands: [CommandDescription]
    ) -> String {
        if processWords.contains(word) {
            return ": clusterctl neither starts nor stops nodes; scripts/cluster, systemctl,"
                + " docker or kubectl does"
        }
        let synonym = synonym(of: word)
        // Such as "drain" for "node drain", or "cluster status" for "status".
        let related = commands.filter {
            $0.name == synonym || (path.isEmpty ? $0.path.last == word : $0.name == word)
        }.map(\.name)
        let candidates = expected.filter {
            word.count > shortWordCountMaximum || $0.first == word.lowercased().first
        }
        let misspelt = NearestWord.guess(word, among: candidates).map { [$0] } ?? []
        let guesses = related.isEmpty ? misspelt : related
        guard !guesses.isEmpty else {
            return path.isEmpty ? "" : ", use one of: \(expected.joined(separator: ", "))"
        }
        return question(guesses)
    }

    /// The end of the error message for a command with too many operands, such as `ring anna`.
    static func hint(forOperands operands: [String], after path: [String]) -> String {
        let meant = operands.lazy.compactMap(synonym).first
        return (meant ?? (path == ["ring"] ? "ring owner" : nil)).map { question([$0]) } ?? ""
    }

    private static func synonym(of word: String) -> String? {
        synonyms.first { $0.words.contains(word.lowercased()) }?.command
    }

    private static func question(_ guesses: [String]) -> String {
        ", did you mean " + guesses.map { "\"\($0)\"" }.joined(separator: " or ") + "?"
    }
}
