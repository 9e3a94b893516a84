import Foundation
import Testing

/// Rules of the project that a machine can check. A failure names file, line, rule and what to do.
@Suite struct TidyTests {
    private let project = Project.shared

    private func expectNone(_ findings: [Finding]) {
        let text = findings.map(\.description).sorted().joined(separator: "\n")
        #expect(findings.isEmpty, "\n\(text)\n")
    }

    @Test("the project was found")
    func found() {
        #expect(project.files.count > 100)
        #expect(project.modules.contains { $0.name == "Raft" && $0.kind == "pure" })
        #expect(project.modules.contains { $0.name == "clusterctl" && $0.isProgram })
        #expect(project.modules.contains { $0.name == "Settings" && $0.uses == ["Base"] })
        for module in project.modules where module.name != "CSystem" {
            let files = project.files.filter { $0.path.hasPrefix(module.folder + "/") }
            #expect(Set(files.map(\.module)) == [module.name])
        }
    }

    @Test("dependencies, modules and public types have a user")
    func dependencies() {
        let (modules, files) = (project.modules, project.files)
        expectNone(DependencyRules.unusedDependencies(of: modules, in: files))
        expectNone(DependencyRules.unusedModules(in: modules))
        expectNone(DependencyRules.unusedTypes(of: modules, in: files))
    }

    @Test("lines, functions and lists of parameters stay small")
    func sizes() {
        expectNone(project.files.flatMap { SizeRules.findings(in: $0) })
    }

    @Test("modules import only what their kind may import")
    func imports() {
        expectNone(project.files.flatMap { ImportRules.findings(in: $0, modules: project.modules) })
    }

    @Test("the client library needs only Foundation outside its transports")
    func portability() {
        #expect(project.modules.contains { $0.name == "HTTPWire" && $0.servesClients })
        expectNone(
            project.files.flatMap { PortabilityRules.findings(in: $0, modules: project.modules) })
    }

    @Test("nothing hides time, chance or failure")
    func calls() {
        expectNone(project.files.flatMap { CallRules.findings(in: $0, modules: project.modules) })
    }

    @Test("pure modules loop over nothing that has no order")
    func order() {
        expectNone(OrderRules.findings(in: project.files, modules: project.modules))
    }

    @Test("words say what is, and of this project alone")
    func words() {
        expectNone(project.files.flatMap { WordRules.findings(in: $0) })
        for (path, lines) in project.texts {
            expectNone(WordRules.lineFindings(path: path, lines: lines))
        }
    }

    @Test("every module has its page")
    func pages() {
        expectNone(PageRules.pages(of: project.modules))
    }

    @Test("what Raft's page of pitfalls names as proof of a line is there")
    func mappings() {
        let tests = MappingRules.tests(in: project.files)
        #expect(tests.count > 500)
        let files = project.files.filter { ["Raft", "simulate"].contains($0.module) }
        let words = Set(files.flatMap { $0.lines.flatMap { CallRules.words(of: $0) } })
        let names = Set(project.files.map(\.name))
        let path = MappingRules.page
        expectNone(
            MappingRules.findings(
                path: path, text: Project.text(path), tests: tests, words: words, files: names))
    }

    @Test("the node serves every admin route")
    func node() {
        expectNone(NodeRules.unservedRoutes(in: project.files))
    }

    @Test("no file is dead")
    func dead() {
        expectNone(
            project.files.filter { PageRules.isDead($0) }.map {
                Finding(path: $0.path, line: 0, rule: "holds nothing: delete it")
            })
    }

    @Test("nothing strange lies in the root")
    func root() {
        expectNone(PageRules.strangers(among: Project.entries("")))
    }

    @Test("what the read-me files name is there, and every module is in the overview")
    func readMe() {
        expectNone(PageRules.missingFiles(namedIn: "README.md"))
        expectNone(PageRules.missingFiles(namedIn: "Sources/README.md"))
        expectNone(PageRules.missingFiles(namedIn: "Sources/Measurements.md"))
        let overviews = ["Sources/README.md", "Sources/ChangeIt.md", "Sources/Measurements.md"]
        expectNone(
            (project.pages + overviews).flatMap {
                PageRules.missingPlaces(namedIn: $0, modules: project.modules)
            })
        let overview = Project.text("Sources/README.md")
        expectNone(
            project.modules.filter { !overview.contains("`\($0.name)`") }.map {
                Finding(path: "Sources/README.md", line: 0, rule: "does not name `\($0.name)`")
            })
    }

    @Test("every script says what it does, gives an example, and stops at the first error")
    func scripts() {
        let parts = Project.entries("scripts/parts").map { "parts/\($0)" }
        for entry in Project.entries("scripts") + parts where entry != "parts" {
            let lines = Project.text("scripts/\(entry)").components(separatedBy: "\n")
            #expect(lines.dropFirst().first?.contains("Example: ") == true, "scripts/\(entry)")
            guard lines.first != "#!/usr/bin/env python3" else { continue }
            #expect(lines.first == "#!/usr/bin/env bash", "scripts/\(entry)")
            #expect(lines.contains("set -euo pipefail"), "scripts/\(entry)")
        }
    }
}
