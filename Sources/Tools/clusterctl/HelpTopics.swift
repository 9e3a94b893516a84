/// The heading under which help lists each command, and the examples on the command's page.
///
/// `Tests/Nodes/test_examples.py` runs every example, and fails for a command that has none.
enum HelpTopics {
    /// A command's name, and for each example the arguments that follow that name.
    private typealias Entry = (command: String, examples: [String])

    /// The headings with their commands, in the order in which the help prints them.
    private static let topics: [(heading: String, entries: [Entry])] = [
        (
            "Common commands",
            [
                ("groups", ["", "--digests"]),
                ("ring", [""]),
                ("ring owner", ["anna"]),
                ("status", ["", "--wait 5m", "--may-stop n2"]),
                ("problems", ["", "--json"]),
                ("explain", ["node_silent"]),
                ("top", [""]),
                ("events", ["--level warn --limit 100"]),
                ("page", [""]),
                ("user show", ["anna", "u1 --id"]),
                ("backup", ["backups/chat", "s3://backups/chat --keep 14"]),
                ("backups", ["s3://backups/chat"]),
            ]
        ),
        (
            "Set up a cluster",
            [
                ("plan", ["--users 1000000 --years 3"]),
                ("cluster create", ["chat 10.0.0.1,10.0.0.2,10.0.0.3"]),
                ("config check", ["cluster.json5"]),
                ("config show", ["--config cluster.json5", "nodes --config cluster.json5"]),
                ("secrets create", ["--config cluster.json5"]),
                ("cluster init", ["--config cluster.json5"]),
                ("push test", ["anna"]),
                ("mail test", ["you@example.org"]),
                ("completions", ["bash > clusterctl.bash"]),
            ]
        ),
        (
            "Help users and manage accounts",
            [
                ("user list", ["--limit 20"]),
                ("user devices", ["anna"]),
                ("user logins", ["anna"]),
                ("user identities", ["anna"]),
                ("user revoke", ["anna"]),
                ("user reset-password", ["anna --link --minutes 60", "anna"]),
                ("user reset-totp", ["anna"]),
                ("user remove-password", ["ben"]),
                ("user unlink", ["anna 55579b557896d0ce"]),
                ("user export", ["anna --files anna > anna.jsonl"]),
            ]
        ),
        (
            "Moderate and erase",
            [
                ("reports", ["--limit 20"]),
                ("reports close", ["1"]),
                ("audit", ["--actor operator"]),
                ("user disable", ["mallory"]),
                ("user enable", ["mallory"]),
                ("user erase", ["mallory --accept-loss"]),
                ("chat delete", ["c2 --accept-loss"]),
                ("storage purge", [""]),
            ]
        ),
        (
            "Connect apps, and bring data in",
            [
                ("key create", ["shop --may read,write"]),
                ("key list", [""]),
                ("key confirm", ["shop"]),
                ("key revoke", ["shop"]),
                ("token issue", ["anna --device monitor"]),
                ("user create", ["anna --display-name 'Anna Berg'"]),
                ("user import", ["people.csv"]),
                (
                    "import",
                    ["'WhatsApp Chat with Choir.txt' --zone Europe/Oslo --config cluster.json5"]
                ),
            ]
        ),
        (
            "Grow and shrink",
            [
                ("node list", [""]),
                ("node add", ["10.0.0.5 --zone a --config cluster.json5 > n5.json5"]),
                ("node ready", ["--node 1", "--node 1 --whole"]),
                ("node drain", ["n4 --wait 5m"]),
                ("node undrain", ["n4"]),
                ("node remove", ["n5 --wait 1h"]),
                ("group move", ["g100 n3 n4 --wait 10m"]),
                ("group cancel", ["g100"]),
                ("group split", ["g100 --wait 10m"]),
            ]
        ),
        (
            "Move old attachments off the disks (not a backup)",
            [
                ("bucket on", ["s3://files/chat --wait 1h"]),
                ("bucket", [""]),
                ("bucket check", ["", "--from backups/chat"]),
                ("bucket off", ["--wait 1h"]),
            ]
        ),
        (
            "Upgrade, and change limits and secrets",
            [
                ("version", [""]),
                ("upgrade", [""]),
                ("upgrade finish", [""]),
                ("upgrade begin", ["--without 3"]),
                ("settings", [""]),
                ("set", ["chats.membersMaximum 500"]),
                ("secrets rotate", ["--config cluster.json5"]),
                ("token void", [""]),
            ]
        ),
        (
            "Restore and repair",
            [
                (
                    "restore",
                    [
                        "backups/chat --check",
                        "s3://backups/chat --config cluster.json5 --into restored",
                    ]
                ),
                ("erasures export", ["erasures.jsonl --since backups/chat"]),
                ("erasures apply", ["erasures.jsonl --accept-loss"]),
                ("group recover", ["g100 --accept-loss"]),
                ("storage scrub", ["n2"]),
                ("log dump", ["state/n1 --group g100 --from 2"]),
            ]
        ),
        (
            "Look inside",
            [
                ("bundle", ["bundle.json"]),
                ("metrics", ["", "--alerts > rookery-alerts.yml"]),
                ("storage", [""]),
                ("chat", ["c1"]),
                ("group list", ["", "--digests"]),
                ("shards", [""]),
                ("placement", [""]),
                ("znode ls", ["/rookery"]),
                ("znode get", ["/rookery/ring --json"]),
                ("znode stat", ["/rookery"]),
                ("znode watch", ["/rookery/nodes --for 1s"]),
                ("sessions", [""]),
            ]
        ),
        (
            "Change a group's voters by hand",
            [
                ("group transfer", ["g100 n2"]),
                ("group add-learner", ["g100 n4"]),
                ("group promote", ["g100 n4"]),
                ("group demote", ["g100 n4"]),
                ("group remove", ["g100 n4"]),
            ]
        ),
    ]

    /// Command lines without the program's name.
    static func examples(of command: CommandDescription) -> [String] {
        topics.flatMap(\.entries).filter { $0.command == command.name }
            .flatMap(\.examples).map { $0.isEmpty ? command.name : "\(command.name) \($0)" }
    }

    /// The commands under their headings.
    static func arrange(
        _ commands: [CommandDescription]
    ) -> [(heading: String, commands: [CommandDescription])] {
        topics.map { heading, entries in
            (heading, entries.flatMap { entry in commands.filter { $0.name == entry.command } })
        }
    }
}
