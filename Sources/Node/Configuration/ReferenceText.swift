import Base
import Settings

/// A commented configuration file with all keys. Its numeric settings come from `SettingTable`, by
/// which files are also read, so they are always up to date.
public enum ReferenceText {
    /// The text of `cluster-configs/reference.json5`.
    public static func text() -> String {
        var lines = opening + push
        for section in SettingTable.sections {
            lines.append("")
            lines.append("  \(section): {")
            if section == "gateway" { lines += gatewayKeys }
            if section == "accounts" { lines += accountsKeys }
            if section == "coordination" { lines += coordinationKeys }
            for key in SettingTable.keys(of: section) { lines += keyLines(key) }
            lines.append("  },")
        }
        lines.append("}")
        return lines.joined(separator: "\n") + "\n"
    }

    private static var push: [String] {
        let hosts = PushSettings().hostsAllowed.map { "\"\($0)\"," }.joined(separator: " ")
        return [
            "",
            "  // The push services to which the nodes send notifications. A service is on only if",
            "  // its section is here. Hooks get the push tokens for other services. For tests,",
            "  // each section takes a \"url\" that replaces the service's scheme, host and port.",
            "  // With \"badges: false\" in a section, its notifications have no unread total.",
            "  push: {",
            "    // Whether notifications carry the text of their message. Default: true.",
            "    texts: true,",
            "    // Where Web Push subscriptions may point: 1 to \(PushSettings.hostsMaximum) hosts."
                + " \"*.\" stands for any names",
            "    // below a domain, and \":8443\" at the end for another port than 443. The",
            "    // default has the services of Chrome, Firefox, Safari and Edge.",
            "    hostsAllowed: [",
        ] + wrapped(hosts).map { "      \($0)" } + ["    ],"] + pushServices
    }

    private static let pushServices = [
        "    // For browsers, with the secret \"push-webpush\". Push services write to the contact",
        "    // if something is wrong: \"mailto:\" or \"https:\" at a public domain.",
        "    // webpush: { contact: \"\(PushSettingsReader.sampleContact)\" },",
        "    // For Android. The secret \"push-fcm\" is the JSON file of a service account.",
        "    // fcm: {},",
        "    // For Apple's devices. The secret \"push-apns\" is the .p8 file of a key.",
        "    // apns: {",
        "    //   keyID: \"ABC123DEFG\",",
        "    //   team: \"DEF123GHIJ\",",
        "    //   topic: \"org.example.chat\",  // the app's bundle id",
        "    //   environment: \"production\",  // the default; or \"sandbox\"",
        "    //   otherTopics: [],  // further bundle ids that tokens may name",
        "    //   // For development builds beside production. Secret: \"push-apns-sandbox\".",
        "    //   sandboxKeyID: \"GHI123JKLM\",",
        "    // },",
        "  },",
    ]

    /// The keys of the section `gateway` that are not numbers.
    private static let gatewayKeys = [
        "    // Sites whose pages may use the API. With an empty list those of every site may send",
        "    // requests, but browsers do not show them the answers. Default: [].",
        "    originsAllowed: [],",
        "    // Media types of attachments, such as \"image/png\" or \"image/*\". With an empty",
        "    // list all are allowed. Default: [].",
        "    attachmentTypesAllowed: [],",
        "    // Whether uploads go on while disks are low, in a cluster without a bucket. Full",
        "    // disks refuse messages and deletions too. Default: false.",
        "    attachmentsMayFillDisks: false,",
    ]

    /// The keys of the section `accounts` that are not numbers.
    private static let accountsKeys = [
        "    // Whether anybody may register. If not, accounts come from assertions, server keys,",
        "    // imports and \"clusterctl user create\". Default: false.",
        "    openRegistration: false,",
        "    // Whom users find and reach. With \"shared_chat\", only server keys create chats and",
        "    // add members, and users see only those with whom they share a chat.",
        "    // The default is \"shared_chat\" with appKeys, otherwise \"everybody\".",
        "    // reach: \"everybody\",",
        "    // Whether users find others by the start of a name. Default: false.",
        "    directory: false,",
        "    // Names of up to 8 keys with which apps sign assertions. Each is the secret",
        "    // \"app-\" and its name, which \"clusterctl secrets create\" makes. Default: [].",
        "    appKeys: [],",
        "    // Up to 8 servers that sign assertions with private keys, such as OpenID",
        "    // Connect providers. The manual's page on log-ins has all keys. Default: [].",
        #"    // { name: "work", iss: "https://id.example", aud: "chat", keys: "work.pem","#,
        #"    //   claims: { groups: "staff" } }"#,
        "    issuers: [],",
    ]

    /// The key of the section `coordination` that is not a number.
    private static var coordinationKeys: [String] {
        let allowed = (CoordinationServiceSettings().wordsAllowed ?? ["*"]).sorted()
        let list = wrapped(allowed.map { "\"\($0)\"," }.joined(separator: " "))
        return [
            "    // The four-letter words that are answered; \"*\" for all. This default leaves",
            "    // out those that show sessions or paths, or reset statistics.",
            "    wordsAllowed: [",
        ] + list.map { "      \($0)" } + ["    ],"]
    }

    private static func keyLines(_ key: SettingKey) -> [String] {
        let range = "\(key.range.lowerBound) to \(key.range.upperBound) \(key.unit)"
        return wrapped(key.effect).map { "    // \($0)" } + [
            "    // \(range), default \(key.defaultValue)", "    \(key.name): \(key.defaultValue),",
        ]
    }

    private static func wrapped(_ text: String) -> [String] {
        var lines = [""]
        for word in text.split(separator: " ") {
            if lines[lines.count - 1].utf8.count + word.utf8.count > 88 { lines.append("") }
            lines[lines.count - 1] += (lines[lines.count - 1].isEmpty ? "" : " ") + word
        }
        return lines
    }

    private static let opening = """
        // All keys of a configuration, with unit, range, default and effect. Keys that are left out
        // have their default. Nodes do not start with an unknown key or an invalid value. Relative
        // paths start from the directory of this file, also if it is reached by a symbolic link.
        // "~/" is the home directory of the user that runs the program.
        {
          // The name of the cluster: 1 to 64 of a-z, 0-9 and "-". Nodes reject peers of other
          // clusters.
          cluster: "reference",

          // The directory for data, process ids and process logs. No default.
          stateDirectory: "../.build/rookery/reference",

          // The directory with the cluster's secrets: "cluster", "tokens", "admin", "metrics" and
          // "push-webpush", created by "clusterctl secrets create". For ZooKeeper clients it may
          // also contain "coordination-super" (the superuser, a line user:digest) and
          // "coordination-users" (the users of SASL, lines user:password). Default: "secrets" in
          // stateDirectory.
          secretDirectory: "../.build/rookery/reference/secrets",

          // The number of message groups, which share all chats. Higher: more parallel work on a
          // large cluster, more overhead. It counts only for a new cluster.
          // 1 to \(Limits.partitionsCount) groups, default 4
          shards: 4,

          // Replicas of each group, if there are enough nodes. More: more nodes may fail at once (1
          // of 3, 2 of 5), more writing. 1 to \(Limits.votersMaximum) replicas, default 3
          replicas: 3,

          // For a node that joins a running cluster: the peer ports of some of its nodes. Such a
          // file has only that node in "nodes", and no "shards". Default: none.
          // seeds: ["10.0.0.1:7081", "10.0.0.2:7081"],

          // The nodes of the cluster, 1 to \(NodeListReader.nodesMaximum).
          nodes: [
            {
              // The node's number: 1 to 65535. Never reuse it for another node.
              id: 1,
              // The name, IPv4 address or IPv6 address of the machine. Replicas of a group go to
              // different hosts if there are several. Default: "127.0.0.1".
              host: "127.0.0.1",
              // The address that the next three ports are bound to, such as "0.0.0.0" in a
              // container. Default: host.
              bindHost: "127.0.0.1",
              // A rack, room or data centre. Replicas of a group go to different zones first.
              // Default: the empty string.
              zone: "a",
              // The port for other nodes. 1 to 65535, no default; different for all nodes of a
              // host.
              peerPort: 7081,
              // The port for apps and browsers. 1 to 65535, no default.
              clientPort: 8081,
              // Where apps and browsers reach this port, if that is not "http://host:clientPort":
              // the address of a proxy that ends TLS, for example.
              clientURL: "http://127.0.0.1:8081",
              // The port for ZooKeeper clients. 1 to 65535; closed by default.
              coordinationPort: 2181,
              // The port for operators and probes. 1 to 65535, no default.
              adminPort: 9081,
              // The address that adminPort is bound to. Default: "127.0.0.1".
              adminHost: "127.0.0.1",
              // The node's logs and snapshots. Default: "n" and the node's number in
              // stateDirectory.
              dataDirectory: "../.build/rookery/reference/n1",
              // What the node does: "coordination" (may vote on coordination), "gateway" (serves
              // clients), "storage" (may hold replicas). Default: all.
              roles: ["coordination", "gateway", "storage"],
            },
          ],

          // The networks that may use plain HTTP, the coordination port and X-Forwarded-For, up to
          // 256, such as ["10.0.0.0/24", "2001:db8::5"]. A node always trusts its own machine.
          // Hooks and buckets with an http address must be there too. SIGHUP reloads the list.
          trustedNetworks: [],

          // With this section apps, browsers and Prometheus can use TLS, and clients are sent to
          // "https" addresses. The files are in PEM, and are read again when they change. Nodes and
          // clusterctl encrypt their traffic without it.
          // tls: {
          //   certificate: "tls/node.pem",  // this machine's, then the intermediate ones
          //   key: "tls/node.key",          // without a passphrase
          //   authority: "tls/ca.pem",      // if it is private, to verify a renewed certificate
          // },

          // Addresses to which events are posted, up to 8. Default: []. For example:
          //   { name: "app", url: "https://app.example/rookery", events: ["message", "notify"] }
          // "events" has kinds of entries, such as "message" and "join", "notify", "added",
          // "friend_request", "unread", "report", "password_reset", "email_confirmation" or
          // "account". Requests are signed with the secret "hook-NAME", which "clusterctl secrets
          // create" makes, and while you replace it also with "hook-NAME.next".
          // With "externalIDs: true", events also name their chat and users by your app's ids.
          // With "badges: false", notifications have no "unread_total", and cost less.
          // One hook may check each message before it is published. It needs libcurl:
          //   { name: "gate", url: "https://app.example/check", events: ["check"],
          //     timeoutMilliseconds: 1500,  // 1 to 5000; default: 1500
          //     onFailure: "wait" }  // senders retry; "accept" stores unchecked; default: "wait"
          hooks: [],

          // With this section nodes send reset codes, confirmations and notices by mail.
          // mail: {
          //   // "smtp" needs STARTTLS, except on loopback. "smtps" begins with TLS.
          //   url: "smtp://mail.example.org:587",
          //   from: "chat@example.org",
          //   user: "chat@example.org",  // its password is the secret "mail"; default: no log-in
          // },

          // With this section, requests to push services, issuers, hooks and buckets go through an
          // HTTP proxy. Mail does not. Variables such as https_proxy never count.
          // proxy: {
          //   url: "http://proxy.example.org:3128",
          //   user: "chat",  // its password is the secret "proxy"; default: no log-in
          //   // Hosts and domain suffixes that bypass it, as loopback always does. Default: [].
          //   direct: ["hooks.internal", ".svc"],
          // },
        """.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
}
