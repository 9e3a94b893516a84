import Base
import Testing
import WebClient

@Suite("Joined files")
struct PageJoinerTests {
    private func join(_ file: String, _ parts: [String: String]) -> String? {
        PageJoiner(parts: parts.mapValues { Array($0.utf8) }).join(Array(file.utf8)).text
    }

    @Test("have each part once, before its first use, and only their own exports")
    func order() {
        let parts = [
            "a.js": "import { b } from \"./b.js\";\nexport const a = b;",
            "b.js": "export const b = \"ü\";",
        ]
        let file = """
            import { a } from "./parts/a.js";
            import { b } from "./parts/b.js";
            export { a };
            """
        #expect(join(file, parts) == "const b = \"ü\";\nconst a = b;\nexport { a };")
    }

    @Test("keep imports of other files, and those in comments")
    func otherImports() {
        let file = "// import { a } from \"./a.js\";\n\nimport { c } from \"./client.js\";\n"
        #expect(join(file, ["a.js": "export const a = 1;"]) == file)
    }

    @Test("share their parts with an addition, which imports each name once")
    func addition() {
        let joiner = PageJoiner(parts: ["a.js": Array("export let a, b, c;".utf8)])
        let later = [
            "x.js": "import { b, a } from \"../a.js\";\nimport { y } from \"./y.js\";\nlet x;",
            "y.js": "import { a } from \"../a.js\";\nexport let y;",
        ]
        let joined = joiner.join(
            Array("import { c } from \"./a.js\";\n".utf8), at: "./main.js",
            additions: [Array("import { x } from \"./later/x.js\";".utf8)],
            additionParts: later.mapValues { Array($0.utf8) })
        #expect(joined.file.text == "let a, b, c;\nexport { a, b };\n")
        #expect(joined.additions[0].text == "import { a, b } from \"./main.js\";\n\nlet y;\nlet x;")
    }

    @Test("pass on the exports of a part after `export *`, but not those of its parts")
    func passedExports() {
        let parts = [
            "a.js": "import { b } from \"./b.js\";\nexport { b };", "b.js": "export let b;",
        ]
        #expect(join("export * from \"./parts/a.js\";", parts) == "let b;\nexport { b };")
    }

    @Test("may be style sheets, also ones that import each other")
    func cycle() {
        let parts = ["a.css": "@import \"./b.css\";\na {}", "b.css": "@import \"./a.css\";\nb {}"]
        #expect(join("@import \"./styles/a.css\";", parts) == "b {}\na {}")
    }
}
