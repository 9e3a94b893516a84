import Foundation
import Testing

/// The rules find what they should, and nothing else.
@Suite struct RuleTests {
    private static let modules = Project.modules(
        in: """
            Module(name: "Raft", subject: .consensus, kind: .pure, uses: ["Base", "Other"]),
            Module(
                name: "SystemIO", subject: .core, kind: .io, uses: []),
            """)

    private func file(_ text: String, at path: String = "Sources/Consensus/Raft/Some.swift")
        -> SourceFile
    {
        SourceFile(path: path, text: text)
    }

    @Test(
        "comments and texts are no code",
        arguments: [
            ("a // try!", "a        "), ("a /* b /* c */ d */ e", "a                   e"),
            (#"a("try!") b"#, "a(      ) b"), (#"a("\(b(")"))") c"#, "a(           ) c"),
            (##"a(#"x"y"#) b"##, "a(       ) b"),
            ("\"\"\"\nas! \"x\"\n\"\"\" b", "   \n       \n    b"),
            (#""\\" b"#, "     b"),
        ] as [(String, String)])
    func blanked(text: String, code: String) {
        #expect(CodeText.blanked(text) == code)
    }

    @Test(
        "banned calls are found",
        arguments: [
            "let a = try! b()", "let a = try? b()", "a as! B", "let a = Date()", "fatalError(\"\")",
            "Int.random(in: 0..<5)", "do { try a() } catch {}", "print(a)",
            "let c = ContinuousClock()",
            "a.hashValue", "precondition(a)",
        ])
    func banned(text: String) {
        #expect(CallRules.findings(in: file(text), modules: Self.modules).count == 1)
    }

    @Test(
        "other calls are not",
        arguments: [
            "let a = try b()", "a as? B", "updateDate()", "Int.random(in: 0..<5, using: &random)",
            "printer.print(a)", "fingerprint(a)", "\"try!\"", "// try?", "blueprint(a)", "myDate()",
            "XXH64.hash(a)",
        ])
    func allowed(text: String) {
        #expect(CallRules.findings(in: file(text), modules: Self.modules).isEmpty)
    }

    @Test("tests may not sleep, modules are tested by what they offer")
    func tests() {
        let text = "@testable import Raft\nusleep(5)"
        let test = file(text, at: "Tests/Swift/Consensus/RaftTests/Some.swift")
        #expect(CallRules.findings(in: test, modules: Self.modules).map(\.line) == [1, 2])
    }

    @Test("a pure module imports pure modules alone, and has no class")
    func imports() {
        let text = "import Raft\nimport SystemIO\npublic import Glibc\nfinal class A {}"
        #expect(
            ImportRules.findings(in: file(text), modules: Self.modules).map(\.line) == [2, 3, 4])
        let machinery = file(
            "import Glibc\nimport Foundation", at: "Sources/Core/SystemIO/Some.swift")
        #expect(ImportRules.findings(in: machinery, modules: Self.modules).map(\.line) == [2])
    }

    @Test("the client library uses the modules of Linux only behind their condition")
    func portability() {
        let modules = Project.modules(
            in: ["Base", "ChatClient", "CSystem"].map {
                "Module(name: \"\($0)\", subject: .core, kind: .io, uses: [], servesClients: true)"
            }.joined())
        let text = """
            import Foundation
            import Glibc
            #if os(Linux) && !PORTABLE
                import CSystem
                csystem_blank()
            #else
                csystem_blank()
            #endif
            import CSystem
            var bytes: InlineArray<4, UInt8>
            var words: [4 of UInt32]
            """
        func lines(at path: String) -> [Int] {
            PortabilityRules.findings(in: file(text, at: path), modules: modules).map(\.line)
        }
        #expect(lines(at: "Sources/Core/Base/Some.swift") == [2, 7, 9, 10, 11])
        #expect(lines(at: "Sources/Clients/ChatClient/Some.swift") == [2, 4, 7, 9, 10, 11])
        #expect(lines(at: "Sources/Clients/ChatClient/Transports/Some.swift") == [2, 7, 9, 10, 11])
        #expect(lines(at: "Sources/Consensus/Raft/Some.swift") == [])
    }

    @Test("long functions and lists of parameters are found")
    func sizes() {
        let long = "func a() {\n" + String(repeating: "b()\n", count: 69) + "}"
        #expect(SizeRules.findings(in: file(long)).map(\.line) == [1])
        let short = "func a() {\n" + String(repeating: "b()\n", count: 68) + "}"
        #expect(SizeRules.findings(in: file(short)).isEmpty)
        let seven = "func a(b: [B: C], c: D<E, F>, d: Int = 5, e: (G, H) -> I, f: J, g: K, h: L) {}"
        #expect(SizeRules.findings(in: file(seven)).count == 1)
        let whole = "init(b: B, c: C, d: D, e: E, f: F, g: G, h: H, i: I) { j() }"
        #expect(SizeRules.findings(in: file(whole)).isEmpty)
        let six = "func a<B, C>(b: B, c: C, d: Int, e: (G, H) -> I, f: [J: K], g: D<E, F>) {}"
        #expect(SizeRules.findings(in: file(six)).isEmpty)
        let wide = String(repeating: "a", count: 101)
        #expect(SizeRules.findings(in: file(wide)).count == 1)
    }

    @Test("an initializer that only fills a record may be as long as the record")
    func memberwise() {
        let head = "init(a: A, b: B, c: C, d: D, e: E, f: F, g: G, h: H, i: I) {\n"
        #expect(SizeRules.findings(in: file(head + "self.a = a\nself.b = b\n}")).isEmpty)
        #expect(SizeRules.findings(in: file(head + "self.a = a + b\n}")).count == 1)
    }

    @Test("a requirement of a protocol has no size")
    func requirement() {
        let text = "protocol P {\nfunc a(b: B)\ninit(c: C)\n}\nfunc d() {\n}"
        #expect(
            FunctionScanner.functions(in: text.components(separatedBy: "\n")).map(\.line) == [5])
    }

    @Test("loops over what has no order are found")
    func order() {
        let text = """
            private var peers: [NodeID: Peer] = [:]
            var rows: [Row] = []
            for (id, peer) in peers {
            for peer in self.peers.values {
            for row in rows {
            for id in peers.keys.sorted() {
            """
        #expect(OrderRules.findings(in: [file(text)], modules: Self.modules).map(\.line) == [3, 4])
    }

    @Test("promises, excuses and vague names are found")
    func words() {
        let text =
            "// TODO: later\nlet a = 5 // a placeholder\nstruct PeerManager {\nlet todos = 5\n"
        #expect(WordRules.findings(in: file(text)).map(\.line) == [1, 2, 3])
    }

    @Test("a file of comments and imports is dead")
    func dead() {
        #expect(PageRules.isDead(file("// The module.\nimport Raft\n")))
        #expect(!PageRules.isDead(file("import Raft\nlet a = 5\n")))
    }

    @Test("types are dead unless a program reaches them, whatever tests and other dead types name")
    func deadTypes() {
        let modules = Project.modules(
            in: """
                Module(name: "Raft", subject: .consensus, kind: .pure, uses: []),
                Module(name: "simulate", subject: .faultSuites, kind: .test, uses: ["Raft"],
                    isProgram: true),
                """)
        let library = """
            public struct Log {}
            extension Log {
                var text: String { "\\(Quoted())" }
            }
            struct Quoted {}
            public struct Tested {}
            public struct Step {}
            """
        let program = """
            struct Run { let log: Log, step: Step }
            struct Step {}
            public struct Checker {
                let model: Model
            }
            public struct Model { let checker: Checker }
            """
        let files = [
            file(library), file(program, at: "ChaosTests/simulate/Run.swift"),
            file("import Raft\nRun().start()", at: "ChaosTests/simulate/main.swift"),
            file(
                "Tested(Checker(Model()))", at: "Tests/Swift/FaultSuites/simulateTests/Some.swift"),
        ]
        #expect(
            DependencyRules.deadTypes(of: modules, in: files).map { "\($0.path):\($0.line)" } == [
                "Sources/Consensus/Raft/Some.swift:6", "Sources/Consensus/Raft/Some.swift:7",
                "ChaosTests/simulate/Run.swift:3", "ChaosTests/simulate/Run.swift:6",
            ])
    }

    @Test("a page has its module's name as its title, and any headings")
    func page() {
        let good = "# ``Raft``\n\ntext\n"
        #expect(PageRules.page("p", module: "Raft", text: good).isEmpty)
        #expect(PageRules.page("p", module: "Raft", text: good + "\n## More").isEmpty)
        #expect(PageRules.page("p", module: "Gateway", text: good).count == 1)
    }

    @Test("an article has a title and a link from its module's page")
    func article() {
        let page = "See <doc:Lines>."
        #expect(PageRules.article("a/Lines.md", text: "# Lines\n", page: page).isEmpty)
        #expect(PageRules.article("a/Lines.md", text: "Lines\n", page: page).count == 1)
        #expect(PageRules.article("a/Other.md", text: "# Lines\n", page: page).count == 1)
    }

    @Test("names of files are found in prose")
    func names() {
        #expect(
            PageRules.names(in: "run `scripts/cluster up`, then scripts/test.")
                == ["scripts/cluster", "scripts/test"])
    }
}
