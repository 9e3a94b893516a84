/// An extension of a large type may change any of that type's state. So new behaviour belongs in a
/// component with private state, and the files that extend these types form closed lists.
enum NodeRules {
    /// The files that may extend each type, without `Type+` and `.swift`. Only remove entries.
    static let extendingFiles: [String: Set<String>] = [
        "NodeInstance": [
            "Admin", "Consensus", "Coordination", "Delivery", "Dispatch", "Gateway", "Groups",
            "History", "Hooks", "Inspection", "Membership", "Monitoring", "Peers",
            "ReplicaLifecycle", "Replicas", "Requests", "Start", "Stop", "Storage", "Tables",
            "Tree",
        ],
        "GatewayInstance": [
            "AppOperations", "Assertions", "Attention", "Chats", "Checks", "Connected", "Delivery",
            "Downloads", "Edge", "Fence", "Frames", "HTTP", "HoldingOperation", "HomeNode", "Keys",
            "Limits", "LogIns", "Moderation", "Notices", "Operations", "Pages", "Polling",
            "Presence", "Pushes", "Relocation", "Resume", "Sessions", "Settings", "Signals",
            "Socket", "Streams", "Timelines", "Uploads",
        ],
        "MembershipMachine": [
            "Access", "Accounts", "Answer", "Apps", "Backup", "Blocks", "Change", "Creation",
            "DeletedAccounts", "Deletion", "Devices", "Directory", "Division", "Facts", "Friends",
            "Groups", "Invariants", "Invites", "KeyPackages", "Keys", "Lists", "LogIns",
            "LookupTable", "Members", "MembershipEvent", "Notes", "Outbox", "PartitionQueries",
            "Pointers", "Presence", "Push", "Recipients", "Repair", "Requests", "Restating",
            "Restore", "StreamedMachine", "Timelines", "Viewers",
        ],
    ]

    static func findings(in files: [SourceFile]) -> [Finding] {
        extendingFiles.flatMap { type, listed in
            extensions(of: type, in: files).filter { !listed.contains(entry(for: $0, of: type)) }
                .map {
                    let rule = "may not extend \(type): move the behaviour into a component"
                    return Finding(path: $0.path, line: 0, rule: rule)
                }
        }
    }

    /// Entries of `extendingFiles` whose files no longer extend the type.
    static func staleEntries(in files: [SourceFile]) -> [String] {
        extendingFiles.flatMap { type, listed in
            listed.subtracting(extensions(of: type, in: files).map { entry(for: $0, of: type) })
                .map { "\(type): \($0)" }
        }
    }

    private static func entry(for file: SourceFile, of type: String) -> String {
        String(file.name.trimmingPrefix(type + "+").dropLast(".swift".count))
    }

    private static func extensions(of type: String, in files: [SourceFile]) -> [SourceFile] {
        files.filter { file in
            !file.isTest
                && file.code.contains { line in
                    line.hasPrefix("extension ")
                        && CallRules.words(of: line).prefix(2) == ["extension", type]
                }
        }
    }

    /// Routes of `AdminRoutes` that no operation serves.
    static func unservedRoutes(in files: [SourceFile]) -> [Finding] {
        let served = Set(
            files.filter { $0.folder == "Sources/Node/ClusterNode/Admin" }.flatMap(\.code)
                .compactMap {
                    $0.firstMatch(of: /let route = AdminRoutes\.(\w+)/)?.1
                })
        return files.filter { $0.name == "AdminRoutes.swift" }.flatMap { file in
            file.code.enumerated().compactMap { index, line in
                guard let name = line.firstMatch(of: /static let (\w+)/)?.1, !served.contains(name)
                else { return nil }
                return Finding(
                    path: file.path, line: index + 1,
                    rule: "no operation in ClusterNode/Admin serves \(name)")
            }
        }
    }
}
