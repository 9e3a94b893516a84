/// An extension of `NodeInstance` may change any of the node's state, so only wiring belongs there.
/// Decisions belong into components, whose state is private.
enum NodeRules {
    /// The files that may extend it. Only remove entries.
    static let wiring: Set<String> = [
        "Admin", "Consensus", "Coordination", "Delivery", "Dispatch", "Gateway", "Groups",
        "History", "Hooks", "Inspection", "Membership", "Monitoring", "Peers", "ReplicaLifecycle",
        "Replicas", "Requests", "Start", "Stop", "Storage", "Tables", "Tree",
    ]
    /// The lines of all these files together, without imports, comments and blank lines.
    static let linesMaximum = 2_400
    /// The lines of `ClusterNode`. It stays small, since the manifest guards nothing inside it.
    static let moduleLinesMaximum = 17_500
    /// The other types whose extensions share much state, counted like `linesMaximum`.
    static let largeTypes = [
        (name: "GatewayInstance", linesMaximum: 3_000),
        (name: "MembershipMachine", linesMaximum: 3_500),
    ]

    static func findings(in files: [SourceFile]) -> [Finding] {
        let extending = extensions(of: "NodeInstance", in: files)
        let advice = "move the behaviour into a component that returns directives"
        var findings = extending.filter { file in
            !wiring.contains { file.name == "NodeInstance+\($0).swift" }
        }.map {
            Finding(path: $0.path, line: 0, rule: "may not extend NodeInstance: \(advice)")
        }
        let lines = codeLines(of: extending)
        if lines > linesMaximum {
            let rule = "\(lines) lines extend NodeInstance, \(linesMaximum) at most: \(advice)"
            findings.append(Finding(path: "Sources/Node/ClusterNode", line: 0, rule: rule))
        }
        return findings
    }

    static func typeSizes(in files: [SourceFile]) -> [Finding] {
        largeTypes.compactMap { name, maximum in
            let lines = codeLines(of: extensions(of: name, in: files))
            guard lines > maximum else { return nil }
            let rule =
                "\(lines) lines extend \(name), \(maximum) at most: move a topic into a type"
                + " with private state"
            return Finding(path: "Sources", line: 0, rule: rule)
        }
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

    private static func codeLines(of files: [SourceFile]) -> Int {
        files.reduce(0) { count, file in
            count + file.code.count { !$0.allSatisfy(\.isWhitespace) } - file.imports.count
        }
    }

    static func moduleSize(of files: [SourceFile]) -> [Finding] {
        let own = files.filter { !$0.isTest && $0.module == "ClusterNode" }
        // The last newline of a file begins no line.
        let lines = own.reduce(0) { $0 + $1.lines.count - 1 }
        guard lines > moduleLinesMaximum else { return [] }
        let rule =
            "\(lines) lines, \(moduleLinesMaximum) at most: move a component into a module of"
            + " the layer components"
        return [Finding(path: "Sources/Node/ClusterNode", line: 0, rule: rule)]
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
