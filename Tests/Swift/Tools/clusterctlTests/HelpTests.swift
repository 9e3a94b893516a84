import clusterctl
import Testing

struct HelpTests {
    static let levels = [
        "", "status", "groups", "group", "group list", "group transfer",
        "group add-learner", "group promote", "group demote", "group remove",
        "group recover", "group cancel", "upgrade finish", "shards", "chat", "backup", "backups",
        "restore", "upgrade begin",
        "user export", "user logins", "user identities", "user unlink", "user reset-totp",
        "user remove-password", "user revoke", "user create",
        "user", "user import", "token", "token void", "push", "push test", "mail", "mail test",
        "token issue", "config", "config check", "config show", "secrets", "secrets create",
        "znode", "znode ls", "znode get", "znode stat", "znode watch", "sessions",
        "key", "key create", "key list", "key confirm", "key revoke", "reports", "reports close",
        "audit",
        "erasures", "erasures export", "erasures apply", "chat delete",

        "ring", "ring owner", "placement", "cluster create", "cluster init",
        "plan", "completions", "version",
        "problems", "explain", "top", "events", "page", "metrics", "storage", "storage scrub",
        "node list", "node remove", "user list", "user devices", "import", "settings", "upgrade",
        "set", "bundle", "bucket", "bucket on", "bucket off", "bucket check", "log", "log dump",
    ]

    @Test("every level has help that fits a terminal", arguments: levels)
    func helps(_ level: String) {
        var console = RecordingConsole()
        let words = level.split(separator: " ").map(String.init) + ["--help"]
        #expect(ClusterControl.run(words, &console) == .good)
        #expect(console.output.hasPrefix("usage:"))
        #expect(console.output.contains(level))
        #expect(console.output.contains("exit status:"))
        #expect(console.errors.isEmpty)
        let longest = console.output.split(separator: "\n").map(\.count).max() ?? 0
        #expect(longest <= 100)
    }

    @Test("a command's help names its arguments and options")
    func namesArguments() {
        var console = RecordingConsole()
        #expect(ClusterControl.run(["status", "--help"], &console) == .good)
        #expect(
            console.output.hasPrefix(
                """
                usage: clusterctl status [--wait SECONDS] [--may-stop NODE] [--zone ZONE] [--host HOST]

                Shows all nodes and groups, and whether redundancy is complete.

                """))
        #expect(console.output.contains("\n  --wait SECONDS   wait until"))
        #expect(console.output.contains("\n  --config FILE "))
    }

    @Test("the word help gives the same pages as --help", arguments: ["", "user", "user import"])
    func helpsAsCommand(_ level: String) {
        let words = level.split(separator: " ").map(String.init)
        #expect(output(of: ["help"] + words) == output(of: words + ["--help"]))
    }

    @Test("the overview begins with the common commands")
    func arranges() {
        let overview = output(of: ["help"])
        let common = overview.split(separator: "\n").drop { $0 != "Common commands:" }.dropFirst()
        for (line, name) in zip(common, ["groups [GROUP]", "ring", "ring owner USER", "status"]) {
            #expect(line.hasPrefix("  \(name)  "))
        }
        #expect(common.first?.hasSuffix("leader, term, replicas and lag.") == true)
        #expect(overview.contains("\n  group list ") && overview.contains("\n  groups "))
        let script = output(of: ["completions", "fish"])
        #expect(script.contains(" -a help "))
        #expect(script.contains(" -a groups "))
        #expect(script.contains("'__clusterctl_at /groups' -l digests"))
    }

    @Test(
        "the help of groups says what the other views add",
        arguments: ["group list", "shards", "placement"])
    func namesOtherViews(_ view: String) {
        #expect(output(of: ["help", "groups"]).contains("\n  \(view)  "))
        #expect(
            output(of: ["help"] + view.split(separator: " ").map(String.init)).contains(
                "Like \"groups\", with"))
    }

    @Test("the help of ring promises arcs, which it shows, and no count of users")
    func describesRing() {
        let page = output(of: ["help", "ring"])
        #expect(page.contains("each node's arcs") && !page.contains("how many users"))
    }

    static let hints: [(String, String)] = [
        ("leader", "\"groups\"?"), ("members", "\"node list\"?"), ("health", "\"status\"?"),
        ("logs", "\"events\"?"), ("drain", "\"node drain\"?"), ("cluster status", "\"status\"?"),
        ("cluster health", "\"status\"?"), ("key everything", "use one of: "),
        ("lag", "\"groups\"?"), ("term", "\"groups\"?"), ("replicas", "\"groups\"?"),
        ("raft", "\"groups\"?"), ("group lag", "\"groups\"?"), ("status lag", "\"groups\"?"),
        ("where anna", "\"ring owner\"?"), ("ring anna", "\"ring owner\"?"),
        ("user node anna", "\"ring owner\"?"), ("stop n2", "neither starts nor stops nodes"),
        ("bag", "unknown command \"bag\"\n"), ("rign", "\"ring\"?"),
        ("nodes", "\"node list\"?"), ("user anna", "use one of: create, show, "),
    ]

    @Test("an unknown command gets a hint at the right one", arguments: hints)
    func suggests(_ line: String, _ hint: String) {
        var console = RecordingConsole()
        let words = line.split(separator: " ").map(String.init)
        #expect(ClusterControl.run(words, &console) == .usage)
        #expect(console.errors.contains(hint))
    }

    private func output(of words: [String]) -> String {
        var console = RecordingConsole()
        #expect(ClusterControl.run(words, &console) == .good)
        return console.output
    }

    @Test("an invalid command line prints the error and how to get help")
    func pointsToHelp() {
        var console = RecordingConsole()
        #expect(ClusterControl.run(["token", "issue"], &console) == .usage)
        let expected = "NAME is missing\nTry \"clusterctl token issue --help\".\n"
        #expect(console.errors == expected)
        #expect(console.output.isEmpty)
    }
}
