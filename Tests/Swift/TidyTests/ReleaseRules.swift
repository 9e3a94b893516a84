import Foundation

/// Keeps what differs between releases where an operator looks for it before an upgrade.
enum ReleaseRules {
    static let upgradeHeading = "### Before you upgrade"
    static let pagesOnReleases = ["Sources/Manual/upgrade.md"]

    private static let ordinals = [
        "second", "third", "fourth", "fifth", "sixth", "seventh", "eighth",
    ]
    /// The list of features, and the codec that writes a fixed format into its header.
    private static let filesWithOrdinals: Set = ["Features.swift", "RunLayout.swift"]
    private static let numberedWords: Set = ["format", "formats", "release", "releases"]
    private static let wordsBeforeRelease: Set = [
        "version", "versions", "rookery", "since", "before", "until", "from", "of", "in",
    ]
    private static let units: Set = ["s", "ms", "seconds", "percent", "kb", "mb", "gb", "cores"]

    /// Each release says what to do before an upgrade. The first release, at the end, had nothing
    /// to upgrade from.
    static func changelog(_ text: String) -> [Finding] {
        var releases: [(line: Int, headings: [String])] = []
        for (number, line) in prose(of: text) where line.hasPrefix("##") {
            if line.hasPrefix("## ") || releases.isEmpty {
                releases.append((number, []))
            } else {
                releases[releases.count - 1].headings.append(line)
            }
        }
        let rule = "a release must have the heading \(upgradeHeading)"
        return releases.dropLast().filter { !$0.headings.contains(upgradeHeading) }
            .map { Finding(path: "CHANGELOG.md", line: $0.line, rule: rule) }
    }

    /// The numbers of the releases, such as `0.6`.
    static func releases(inChangelog text: String) -> Set<String> {
        let titles = prose(of: text).map(\.text).filter { $0.hasPrefix("## ") }
        return Set(titles.compactMap { words(of: $0).first })
    }

    /// Numbers of formats and releases on a page of the manual. Code and its output may have them.
    static func numbers(path: String, text: String, releases: Set<String>) -> [Finding] {
        guard !pagesOnReleases.contains(path) else { return [] }
        let all = prose(of: text).flatMap { line in
            words(of: line.text).map { (line: line.number, text: $0) }
        }
        return all.indices.dropFirst().compactMap { index in
            let (before, word) = (all[index - 1].text, all[index].text)
            let isQuantity = index + 1 < all.count && units.contains(all[index + 1].text)
            let isNumbered = numberedWords.contains(before) && word.first?.isNumber == true
            let isRelease = wordsBeforeRelease.contains(before) && releases.contains(word)
            guard isNumbered || isRelease, !isQuantity else { return nil }
            let rule = "\"\(before) \(word)\": describe the present, and move this to upgrade.md"
            return Finding(path: path, line: all[index].line, rule: rule)
        }
    }

    /// Code that names a format by its ordinal, such as `.fourth` or `isFifthFormat`. The name of a
    /// `Feature` says what the check decides. The first format may be named, because it is the one
    /// of an empty disk.
    static func ordinals(in file: SourceFile) -> [Finding] {
        guard file.path.hasPrefix("Sources/"), !filesWithOrdinals.contains(file.name) else {
            return []
        }
        let rule = "ask for a Feature instead of naming a format by its ordinal"
        return file.code.indices.filter { index in
            let line = file.code[index]
            guard ordinals.contains(where: { line.contains($0.dropFirst()) }) else { return false }
            let words = line.split { !$0.isLetter && $0 != "." }.map { $0.lowercased() }
            return ordinals.contains { ordinal in
                words.contains {
                    $0.contains(ordinal + "format") || $0.contains(ordinal + "version")
                }
                    || words.contains { $0.hasSuffix("." + ordinal) }
                        && (ordinal != "second" || line.lowercased().contains("format"))
            }
        }.map { Finding(path: file.path, line: $0 + 1, rule: rule) }
    }

    /// The lines outside blocks of code. Each span of code becomes the word "code".
    private static func prose(of text: String) -> [(number: Int, text: String)] {
        var isInFence = false
        return text.components(separatedBy: "\n").enumerated().compactMap { index, line in
            if line.drop(while: \.isWhitespace).hasPrefix("```") { isInFence.toggle() }
            guard !isInFence, !line.hasPrefix("    ") else { return nil }
            let parts = line.components(separatedBy: "`").enumerated()
            return (index + 1, parts.map { $0.offset % 2 == 0 ? $0.element : " code " }.joined())
        }
    }

    /// A number loses the punctuation after it. Other words keep it, so that the end of a sentence
    /// separates them from a number that follows.
    private static func words(of line: String) -> [String] {
        line.lowercased().split { " #*[]()".contains($0) }.map { word in
            let bare = word.trimmingCharacters(in: [".", ",", ":", ";"])
            return word.first?.isNumber == true || units.contains(bare) ? bare : String(word)
        }
    }
}
