import Base
import Credentials
import Foundation
import TestSupport
import Testing

@Suite("Passwords")
struct PasswordRulesTests {
    private static func repeated(_ text: String, _ count: Int) -> String {
        String(repeating: text, count: count)
    }

    @Test(
        "can be set up to each limit, and not one past it",
        arguments: [
            ("", .tooShort), ("1234567", .tooShort), ("58310472", nil), ("correct horse", nil),
            ("üüüäüüüä", nil), ("üüüäüüü", .tooShort),
            // Seven characters when composed, eight as typed.
            ("u\u{308}abcdxy", .tooShort),
            (repeated("ab", 64), nil), (repeated("ab", 64) + "c", .tooManyCharacters),
            // 128 characters, 256 as typed.
            (repeated("e\u{301}a\u{300}", 64), nil),
            (repeated("e\u{301}a\u{300}", 64) + "b", .tooManyCharacters),
            // 511 and 512 bytes.
            (repeated("🐦", 127) + "鳥", nil), (repeated("🐦", 127) + "🦅", .tooManyBytes),
            (repeated("x", 2_045), .tooManyBytes),
            ("correct\0horse", .hasZeroByte), ("password", .common), ("PassWord123", .common),
            ("zzzzzzzz", .common), ("passwordd", nil),
            // The last of these ends the list.
            ("Maverick", .common), ("!QAZ2wsx", .common), ("greyhoun", .common),
        ] as [(String, PasswordRefusal?)])
    func limits(typed: String, refusal: PasswordRefusal?) {
        do throws(PasswordRefusal) {
            let password = try PasswordRules.accept(Bytes(typed))
            #expect(refusal == nil)
            #expect(password == Bytes(typed.precomposedStringWithCanonicalMapping))
        } catch {
            #expect(error == refusal)
        }
    }

    @Test("are tried in both forms at a log-in, whatever the rules for new ones say")
    func candidates() {
        #expect(PasswordRules.candidates(for: "short") == ["short"])
        #expect(PasswordRules.candidates(for: "caf\u{e9}") == ["caf\u{e9}"])
        #expect(PasswordRules.candidates(for: "cafe\u{301}") == ["caf\u{e9}", "cafe\u{301}"])
        let longest = Bytes(Self.repeated("x", 511))
        #expect(PasswordRules.candidates(for: longest) == [longest])
        for impossible in ["", "correct\0horse", Self.repeated("x", 512)] {
            #expect(PasswordRules.candidates(for: Bytes(impossible)) == [])
        }
        // 511 bytes when composed, too many as typed.
        let composed = Self.repeated("\u{e9}", 255) + "x"
        let typed = Self.repeated("e\u{301}", 255) + "x"
        #expect(PasswordRules.candidates(for: Bytes(typed)) == [Bytes(composed)])
    }

    @Test("of a script that came with Unicode 16 are normalized, too")
    func newScript() {
        let typed = Bytes("\u{16D63}\u{16D67}\u{16D67}")
        #expect(PasswordRules.candidates(for: typed).first == "\u{16D6A}")
    }

    /// Those that form syllables. Foundation also composes their neighbours, which is wrong.
    private static let koreanLetters: [ClosedRange<UInt32>] = [
        0x1100...0x1112, 0x1161...0x1175, 0x11A8...0x11C2,
    ]

    @Test(
        "keep Korean letters that form no syllable",
        arguments: [
            "\u{1109}\u{1176}", "\u{1113}\u{116C}", "\u{D788}\u{11A7}", "\u{D788}\u{11C3}",
        ])
    func oldKoreanLetters(text: String) {
        #expect(PasswordRules.candidates(for: Bytes(text)) == [Bytes(text)])
    }

    @Test("stay as they are if they are not UTF-8")
    func otherBytes() {
        let latin = Bytes([0x63, 0x61, 0x66, 0xE9])
        #expect(PasswordRules.candidates(for: latin) == [latin])
    }

    /// Foundation knows fewer characters than the standard library, which finds equivalent texts
    /// equal.
    @Test(
        "are normalized like Foundation does it, each character and random sequences",
        .needsOptimizer)
    func normalization() {
        func check(_ scalars: [Unicode.Scalar]) {
            var view = String.UnicodeScalarView()
            view.append(contentsOf: scalars)
            let text = String(view)
            let isKnown = scalars.allSatisfy { ($0.properties.age?.major ?? 0) <= 15 }
            let expected = Bytes(text.precomposedStringWithCanonicalMapping)
            let found = PasswordRules.candidates(for: Bytes(text)).first
            if isKnown ? found != expected : found?.text != text {
                Issue.record("\(scalars) became \(String(describing: found))")
            }
        }
        var composing: [Unicode.Scalar] = []
        for number in UInt32(1)..<0x30000 {
            guard let scalar = Unicode.Scalar(number) else { continue }
            check([scalar])
            let isMark = scalar.properties.canonicalCombiningClass != .notReordered
            let isLetter = Self.koreanLetters.contains { $0.contains(number) }
            if isMark || number < 0x250 || isLetter { composing.append(scalar) }
        }
        var random = SeededRandom(seed: 14)
        for _ in 0..<50_000 {
            check((0..<6).map { _ in composing[random.below(composing.count)] })
            check([
                composing[1 + random.below(0x24E)], composing[0x250 + random.below(100)],
                composing[0x250 + random.below(100)],
            ])
        }
    }

    @Test(
        "must differ from the account's name and addresses",
        arguments: [
            ("correct horse", nil),
            ("anna.berg", .equalsName), ("ANNA.berg", .equalsName), ("anna.berg1", nil),
            ("zo\u{eb}@MAIL.example", .equalsName), ("zo\u{cb}@mail.example", nil),
        ] as [(String, PasswordRefusal?)])
    func names(typed: String, refusal: PasswordRefusal?) throws {
        let password = try PasswordRules.accept(Bytes(typed))
        do throws(PasswordRefusal) {
            try PasswordRules.check(
                password, unlike: ["Anna.Berg", "", "zoe\u{308}@mail.example"])
            #expect(refusal == nil)
        } catch {
            #expect(error == refusal)
        }
    }
}
