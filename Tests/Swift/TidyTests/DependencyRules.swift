/// Modules, their declared dependencies and their types all have a user.
enum DependencyRules {
    private static let manifest = "Package.swift"
    private static let libraryForApps = "ChatClient"
    /// A test runs this type to write `cluster-configs/reference.json5`, which ships.
    private static let generator = "Configuration.ReferenceText"
    private static let kinds: Set<String> = ["struct", "enum", "protocol", "class", "actor"]
    private static let modifiers: Set<String> = [
        "public", "package", "internal", "fileprivate", "private", "final", "indirect", "frozen",
        "usableFromInline",
    ]

    /// Dependencies that `Package.swift` declares and no file of the module imports.
    static func unusedDependencies(
        of modules: [Project.Module], in files: [SourceFile]
    ) -> [Finding] {
        let sources = Dictionary(grouping: files.filter { !$0.isTest }, by: \.module)
        return modules.flatMap { module -> [Finding] in
            let imported = Set((sources[module.name] ?? []).flatMap { $0.imports.map(\.module) })
            return module.uses.filter { !imported.contains($0) }.map {
                Finding(
                    path: manifest, line: 0,
                    rule: "\(module.name) declares that it uses \($0), and never imports it")
            }
        }
    }

    /// Libraries that no other module uses.
    static func unusedModules(in modules: [Project.Module]) -> [Finding] {
        let used = Set(modules.flatMap(\.uses))
        return modules.filter { !$0.isProgram && !used.contains($0.name) }.map {
            Finding(path: manifest, line: 0, rule: "no module uses \($0.name)")
        }
    }

    /// Types that no program needs, and types that are public without a reason.
    static func unusedTypes(
        of modules: [Project.Module], in files: [SourceFile]
    ) -> [Finding] {
        deadTypes(of: modules, in: files) + needlesslyPublicTypes(of: modules, in: files)
    }

    /// Top-level types that cannot be reached from the code of a program or from the public types
    /// of the library for apps. Tests do not count, and neither do dead types that name each other.
    static func deadTypes(of modules: [Project.Module], in files: [SourceFile]) -> [Finding] {
        let names = Set(modules.map(\.name))
        let blocks = files.filter { !$0.isTest && names.contains($0.module) }.flatMap(blocks)
        let types = Dictionary(grouping: blocks.filter(\.isDeclaration), by: \.type)
        /// A module's own type hides those of other modules.
        func declarations(of name: String, in module: String) -> [Block] {
            let all = types[name] ?? []
            let own = all.filter { $0.module == module }
            return own.isEmpty ? all.filter(\.isPublic) : own
        }
        var parts: [String: [Block]] = [:]
        var pending: [Block] = []
        for block in blocks {
            let owners = block.type.map { declarations(of: $0, in: block.module) } ?? []
            for owner in owners { parts[owner.fullName, default: []].append(block) }
            // Code outside of our own types, such as that of `main.swift`, counts as used.
            let isOffered = block.isPublic && block.module == libraryForApps
            if owners.isEmpty || isOffered || block.fullName == generator { pending.append(block) }
        }
        while let block = pending.popLast() {
            for word in block.words where types[word] != nil {
                for used in declarations(of: word, in: block.module) {
                    pending += parts.removeValue(forKey: used.fullName) ?? []
                }
            }
        }
        return blocks.filter { $0.isDeclaration && parts[$0.fullName] != nil }.map {
            Finding(
                path: $0.path, line: $0.line,
                rule: "no program uses \($0.fullName): use it, delete it, or move it to the tests")
        }
    }

    /// A top-level declaration, extension or statement.
    private struct Block {
        let module: String
        let path: String
        let line: Int
        /// The type that it declares or extends.
        var type: String?
        var isDeclaration = false
        var isPublic = false
        var words: Set<String> = []

        var fullName: String { "\(module).\(type ?? "")" }
    }

    /// The formatter begins each block in the first column.
    private static func blocks(in file: SourceFile) -> [Block] {
        var blocks: [Block] = []
        for (index, code) in file.code.enumerated() {
            // The code has blanks for texts, and so for the interpolations in them.
            let line = file.lines[index]
            let words = CallRules.words(of: line.contains("\\(") ? line : code)
            if code.first?.isLetter == true || code.first == "@" || blocks.isEmpty {
                var block = Block(module: file.module, path: file.path, line: index + 1)
                let head = words.drop { modifiers.contains($0) }
                if let kind = head.first, kinds.contains(kind) || kind == "extension" {
                    block.type = head.dropFirst().first
                    block.isDeclaration = kind != "extension"
                    block.isPublic = words.contains("public") || words.contains("package")
                }
                blocks.append(block)
            }
            blocks[blocks.count - 1].words.formUnion(words)
        }
        return blocks
    }

    /// Public types of libraries that no other module, test or public declaration names. Tests
    /// count here, since they reach only what is public.
    private static func needlesslyPublicTypes(
        of modules: [Project.Module], in files: [SourceFile]
    ) -> [Finding] {
        let libraries = Set(modules.filter { !$0.isProgram }.map(\.name))
        let words = files.map { (module: $0.module, isTest: $0.isTest, words: Self.words(in: $0)) }
        return files.filter { !$0.isTest && libraries.contains($0.module) }.flatMap { file in
            publicTypes(in: file).filter { type in
                !words.contains { other in
                    let isOutside = other.isTest || other.module != file.module
                    return (isOutside ? other.words.all : other.words.inPublic)[type.name] != nil
                }
            }.map {
                Finding(
                    path: file.path, line: $0.line,
                    rule: "\($0.name) is public, and nothing outside of \(file.module) uses it")
            }
        }
    }

    private struct Words {
        /// Every word, with how often it stands there.
        var all: [String: Int] = [:]
        /// Of them, those in public declarations, their own names left out.
        var inPublic: [String: Int] = [:]
    }

    private static func words(in file: SourceFile) -> Words {
        var result = Words()
        // A declaration ends where its body begins; the cases of a public enum are public as well.
        var isPublic = false
        for line in file.code {
            let words = CallRules.words(of: line)
            let isCase = words.first == "case" || words.starts(with: ["indirect", "case"])
            if words.contains("public") || isCase { isPublic = true }
            let own = declaredType(words)
            for word in words where word != own {
                result.all[word, default: 0] += 1
                if isPublic { result.inPublic[word, default: 0] += 1 }
            }
            if line.contains("{") || line.contains("}") || words.isEmpty { isPublic = false }
        }
        return result
    }

    private static func publicTypes(in file: SourceFile) -> [(name: String, line: Int)] {
        file.code.enumerated().compactMap { index, line in
            guard line.hasPrefix("public "), let name = declaredType(CallRules.words(of: line))
            else { return nil }
            return (name, index + 1)
        }
    }

    private static func declaredType(_ words: [String]) -> String? {
        guard let place = words.firstIndex(where: { kinds.contains($0) }), place + 1 < words.count
        else { return nil }
        return words[place + 1]
    }
}
