import Foundation

/// Pages, read-me files and what lies around.
enum PageRules {
    /// `CSystem` explains itself by its one header, a program without a page by `--help`.
    static func pages(of modules: [Project.Module]) -> [Finding] {
        modules.filter { $0.name != "CSystem" }.flatMap { module -> [Finding] in
            let folder = module.catalog
            let path = "\(folder)/\(module.name).md"
            guard Project.exists(path) else {
                let isComplete = module.isProgram && !Project.exists(folder)
                return isComplete ? [] : [Finding(path: path, line: 0, rule: "is missing")]
            }
            let text = Project.text(path)
            return page(path, module: module.name, text: text)
                + articles(of: module, page: text)
        }
    }

    /// Further pages of a module: each has a title and is linked from the module's page.
    private static func articles(of module: Project.Module, page: String) -> [Finding] {
        let folder = module.catalog
        return Project.entries(folder).filter { $0.hasSuffix(".md") && $0 != "\(module.name).md" }
            .flatMap { name -> [Finding] in
                let path = "\(folder)/\(name)"
                return article(path, text: Project.text(path), page: page)
            }
    }

    static func article(_ path: String, text: String, page: String) -> [Finding] {
        let name = path.components(separatedBy: "/").last?.dropLast(".md".count) ?? ""
        var findings: [Finding] = []
        if !text.hasPrefix("# ") {
            findings.append(Finding(path: path, line: 1, rule: "must start with its title"))
        }
        if !page.contains("<doc:\(name)>") {
            findings.append(
                Finding(path: path, line: 0, rule: "is not linked as <doc:\(name)>"))
        }
        return findings
    }

    static func page(_ path: String, module: String, text: String) -> [Finding] {
        let title = "# ``\(module)``"
        guard text.components(separatedBy: "\n").first != title else { return [] }
        return [Finding(path: path, line: 1, rule: "must start with \(title)")]
    }

    static func isDead(_ file: SourceFile) -> Bool {
        let imports = Set(file.imports.map(\.line))
        return file.code.enumerated().allSatisfy { index, line in
            line.allSatisfy(\.isWhitespace) || imports.contains(index + 1)
        }
    }

    private static let rootEntries: Set<String> = [
        ".ci", ".gitignore", ".swift-format", "CHANGELOG.md", "ChaosTests", "LICENSE",
        "Package.swift", "README.md", "Sources", "Tests", "cluster-configs", "scripts",
    ]

    static func strangers(among entries: [String]) -> [Finding] {
        entries.filter { entry in
            !rootEntries.contains(entry) && entry != ".git" && !entry.hasPrefix(".build")
                && entry != "Package.resolved" && entry != ".swiftpm"
        }.map { Finding(path: $0, line: 0, rule: "does not belong into the root") }
    }

    /// Files of ours that a text names and that are not there.
    static func missingFiles(namedIn path: String) -> [Finding] {
        Project.text(path).components(separatedBy: "\n").enumerated().flatMap { index, line in
            names(in: line).filter { !Project.exists($0) }.map {
                Finding(path: path, line: index + 1, rule: "names \($0), which is not there")
            }
        }
    }

    /// Places such as `Raft/Instance/RaftInstance+Election` that a page names and that are not
    /// there.
    static func missingPlaces(
        namedIn path: String, modules: [Project.Module]
    ) -> [Finding] {
        Project.text(path).components(separatedBy: "\n").enumerated().flatMap {
            index, line in
            MappingRules.quoted(in: line).filter { place in
                let parts = place.split(separator: "/", omittingEmptySubsequences: false)
                guard parts.count > 1, let module = modules.first(where: { $0.name == parts[0] })
                else { return false }
                let file = "\(module.folder)/../\(place)"
                return !Project.exists(file + ".swift") && !Project.exists(file)
            }.map {
                Finding(path: path, line: index + 1, rule: "names \($0), which is not there")
            }
        }
    }

    static func names(in line: String) -> [String] {
        line.split { !CallRules.isWord($0) && !"/.-".contains($0) }.map(String.init)
            .map { $0.hasSuffix(".") ? String($0.dropLast()) : $0 }
            .filter { $0.hasPrefix("scripts/") || $0.hasPrefix("cluster-configs/") }
            .filter { !$0.hasSuffix("/") }
    }
}
