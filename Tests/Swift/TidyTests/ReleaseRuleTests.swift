import Testing

@Suite struct ReleaseRuleTests {
    private let changelog = Project.text("CHANGELOG.md")

    @Test("each release in the changelog says what to do before an upgrade")
    func headings() {
        #expect(ReleaseRules.releases(inChangelog: changelog).isSuperset(of: ["0.4", "0.7"]))
        #expect(ReleaseRules.changelog(changelog).map(\.description) == [])
    }

    @Test("the manual names formats and releases only on its page about upgrades")
    func manual() {
        let releases = ReleaseRules.releases(inChangelog: changelog)
        let pages = Project.entries("Sources/Manual").filter { $0.hasSuffix(".md") }
        #expect(pages.count > 40)
        let findings = pages.map { "Sources/Manual/\($0)" }.flatMap {
            ReleaseRules.numbers(path: $0, text: Project.text($0), releases: releases)
        }
        #expect(findings.map(\.description) == [])
    }

    @Test("the sources name formats only through features")
    func features() {
        #expect(Project.shared.files.flatMap(ReleaseRules.ordinals).map(\.description) == [])
    }

    @Test(
        "a format's ordinal is found, and other ordinals are not",
        arguments: [
            ("guard format >= .fourth else { return }", true), ("if isFifthFormat {", true),
            ("rules.version = MachineRules.thirdVersion", true), ("format == .second", true),
            ("rules.has(.timelines) // not .third", false), ("let node = pair.second", false),
        ])
    func ordinal(line: String, isFound: Bool) {
        let file = SourceFile(path: "Sources/Core/Base/Example.swift", text: line)
        #expect(ReleaseRules.ordinals(in: file).isEmpty != isFound)
    }

    @Test("a release without upgrade steps is found, and its other headings are free")
    func wrongHeadings() {
        func lines(_ headings: [String]) -> [Int] {
            let text = "# Changes\n## 0.6\n" + headings.map { "### \($0)\n" }.joined()
            return ReleaseRules.changelog(text + "## 0.4\n### New\n").map(\.line)
        }
        #expect(lines(["Before you upgrade"]) == [])
        #expect(lines(["Speed", "Before you upgrade", "New"]) == [])
        #expect(lines(["New", "Fixed"]) == [2])
        #expect(lines([]) == [2])
    }

    @Test(
        "the number of a format or release is found, and other numbers pass",
        arguments: [
            ("It needs format 3.", 1), ("(Formats 1 and 2)", 1), ("from format\n4 on", 1),
            ("**Release 0.5** and version 0.6", 2), ("Since 0.6, it works.", 1),
            ("a pause of 0.6 s.", 0), ("| share | 0.6 |", 0), ("It prints `format 4`.", 0),
            ("```\nformat 4\n```", 0), ("[older](upgrade.md#format-3)", 0),
            ("1. Check the format.\n2. Go on.", 0), ("version 3 of OpenSSL", 0),
        ])
    func numbers(text: String, count: Int) {
        #expect(ReleaseRules.numbers(path: "a.md", text: text, releases: ["0.6"]).count == count)
        for path in ReleaseRules.pagesOnReleases {
            #expect(ReleaseRules.numbers(path: path, text: text, releases: ["0.6"]).isEmpty)
        }
    }
}
