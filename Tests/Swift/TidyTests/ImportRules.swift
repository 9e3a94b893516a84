/// What modules of a kind may import.
enum ImportRules {
    private static let replacements = [
        "Foundation": "the standard library and Base; in io modules, Glibc",
        "FoundationEssentials": "the standard library and Base",
        "Glibc": "an argument: SystemIO talks to the kernel, the shell hands in what it says",
        "Dispatch": "one thread's value; SystemIO has workers",
        "Synchronization": "one thread's value; SystemIO has mailboxes",
    ]

    static func findings(in file: SourceFile, modules: [Project.Module]) -> [Finding] {
        guard !file.isTest, let user = modules.first(where: { $0.name == file.module }) else {
            return []
        }
        var findings: [Finding] = []
        for (module, line) in file.imports {
            let other = modules.first { $0.name == module }
            if let rule = rule(importing: module, other, in: user) {
                findings.append(Finding(path: file.path, line: line, rule: rule))
            }
        }
        guard user.kind == "pure" else { return findings }
        return findings + words(in: file)
    }

    private static func rule(
        importing module: String, _ other: Project.Module?, in user: Project.Module
    ) -> String? {
        if let other {
            let isAllowed = user.kind != "pure" || other.kind == "pure"
            return isAllowed ? nil : "\(user.name) is pure and may not import \(module)"
        }
        let instead = replacements[module] ?? "a module of ours"
        switch user.kind {
        case "pure": return "\(user.name) is pure and may not import \(module): use \(instead)"
        case "io" where module.hasPrefix("Foundation") && user.name != "ChatClient":
            return "only the client library imports \(module): use \(instead)"
        default: return nil
        }
    }

    /// The functions of a pure module run to their end, on values.
    private static func words(in file: SourceFile) -> [Finding] {
        file.code.enumerated().flatMap { index, line in
            bannedWords(of: line.split(separator: " ")).map { word in
                Finding(
                    path: file.path, line: index + 1,
                    rule: "\"\(word)\" in a pure module: use a struct that gets events")
            }
        }
    }

    /// `class` and `actor` where they declare; `actor` may well be the name of who does something.
    private static func bannedWords(of words: [Substring]) -> [Substring] {
        words.indices.filter { index in
            switch words[index] {
            case "async", "await", "lazy": true
            case "class", "actor":
                index + 1 < words.count && words[index + 1].first?.isUppercase == true
            default: false
            }
        }.map { words[$0] }
    }
}
