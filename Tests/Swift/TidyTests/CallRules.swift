import Foundation

/// Calls that hide time, chance or failure, each with what to do instead.
enum CallRules {
    private struct Rule {
        enum Place { case everywhere, sources, tests }

        let call: String
        let place: Place
        let instead: String

        /// The first word of `call`: lines without it need no closer look.
        var word: String { CallRules.words(of: call).first ?? call }
    }

    private static let rules = [
        Rule(call: "Date()", place: .everywhere, instead: "take a Moment as argument"),
        Rule(call: "ContinuousClock", place: .everywhere, instead: "take an Instant as argument"),
        Rule(call: "SuspendingClock", place: .everywhere, instead: "take an Instant as argument"),
        Rule(call: "UUID()", place: .everywhere, instead: "make it of a SeededRandom"),
        Rule(
            call: "SystemRandomNumberGenerator", place: .everywhere,
            instead: "take a SeededRandom; secrets come from SystemRandom"),
        Rule(call: "try!", place: .everywhere, instead: "throw, or catch and say what it means"),
        Rule(call: "try?", place: .everywhere, instead: "catch, and say what a failure means"),
        Rule(call: "as!", place: .everywhere, instead: "as?, and say what nil means"),
        Rule(call: "fatalError(", place: .everywhere, instead: "invariant or unreachable"),
        Rule(call: "preconditionFailure(", place: .everywhere, instead: "unreachable"),
        Rule(call: "assert(", place: .everywhere, instead: "invariant, which stays in release"),
        Rule(call: "precondition(", place: .sources, instead: "invariant, which keeps its message"),
        Rule(call: "hashValue", place: .sources, instead: "XXH64, the same in every run"),
        Rule(call: "@testable", place: .tests, instead: "the module's public API"),
        Rule(call: "sleep(", place: .tests, instead: "move the clock, or wait for what happens"),
        Rule(call: "usleep(", place: .tests, instead: "move the clock, or wait for what happens"),
        Rule(call: "nanosleep(", place: .tests, instead: "move the clock, or wait for an event"),
    ]

    private static let words: [String] = rules.map(\.word)
    /// A line without any of these words breaks no rule, also none of `special`.
    private static let suspects = Set(words + ["random", "catch", "print"])

    static func findings(in file: SourceFile, modules: [Project.Module]) -> [Finding] {
        let module = file.isTest ? nil : modules.first { $0.name == file.module }
        var findings: [Finding] = []
        for (index, line) in file.code.enumerated() {
            let present = Set(words(of: line))
            guard !present.isDisjoint(with: suspects) else { continue }
            for (rule, word) in zip(rules, words)
            where present.contains(word) && applies(rule, to: file) && has(rule.call, in: line) {
                findings.append(
                    Finding(
                        path: file.path, line: index + 1,
                        rule: "\(rule.call) is banned: \(rule.instead)"))
            }
            for rule in special(line, of: file, module) {
                findings.append(Finding(path: file.path, line: index + 1, rule: rule))
            }
        }
        return findings
    }

    private static func applies(_ rule: Rule, to file: SourceFile) -> Bool {
        // The one place where our own bugs stop the process.
        if file.path == "Sources/Core/Base/Invariant.swift" { return false }
        // The client library reads clocks and randomness here, since it cannot use SystemIO.
        if file.path == "Sources/Clients/ChatClient/DeviceSystem.swift" { return false }
        switch rule.place {
        case .everywhere: return true
        case .sources: return !file.isTest
        case .tests: return file.isTest
        }
    }

    private static func special(
        _ line: String, of file: SourceFile, _ module: Project.Module?
    ) -> [String] {
        var rules: [String] = []
        if line.contains(".random("), !line.contains("using:") {
            rules.append(".random( without a generator is banned: pass a SeededRandom as using:")
        }
        let squeezed = line.filter { $0 != " " }
        if squeezed.hasSuffix("catch{}") || squeezed.contains("catch{}}") {
            rules.append("an empty catch is banned: say what a failure means")
        }
        let prints = has("print(", in: line) && !line.contains("func print(")
        if prints, let module, !module.isProgram,
            !file.code.contains(where: { $0.contains("func print(") })
        {
            rules.append("print( in a module is banned: return an observation; the shell prints")
        }
        return rules
    }

    /// Whether `call` stands in `line` as a word of its own.
    static func has(_ call: String, in line: String) -> Bool {
        var rest = line[...]
        while let range = rest.range(of: call) {
            let before =
                range.lowerBound > line.startIndex
                ? line[line.index(before: range.lowerBound)] : " "
            let after = range.upperBound < line.endIndex ? line[range.upperBound] : " "
            let isWhole = call.last?.isLetter != true || !isWord(after)
            if !isWord(before), before != ".", isWhole { return true }
            if !isWord(before), before == ".", !call.hasSuffix("("), isWhole { return true }
            rest = line[range.upperBound...]
        }
        return false
    }

    static func isWord(_ character: Character) -> Bool {
        character.isLetter || character.isNumber || character == "_"
    }

    /// What stands between everything but letters, digits and `_`.
    static func words(of line: String) -> [String] {
        line.utf8.split { byte in
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"), 0x80...:
                false
            default: true
            }
        }.map { String(decoding: $0, as: UTF8.self) }
    }
}
