import Base
import ChatExports
import Testing

@Suite("In an export of WhatsApp")
struct WhatsAppNoticeTests {
    private func read(_ lines: String...) throws -> Sample {
        try Sample(["a.txt": Bytes(lines.map { "21/04/2023, 10:00 - \($0)\n" }.joined())])
    }

    private func members(_ sample: Sample) -> [String] {
        sample.history.chats.flatMap(\.members).compactMap {
            sample.history.person($0)?.displayName
        }
    }

    @Test(
        "an unusual name keeps its only message",
        arguments: [
            "ד\"ר כהן", "Bo 27\" screen", "Al from the old gym", String(repeating: "Я", count: 70),
        ])
    func names(name: String) throws {
        let sample = try read("Al: a", "\(name): mine has 24\"")
        #expect(members(sample) == ["Al", name] && sample.texts.count == 2)
        #expect(sample.history.people.allSatisfy { $0.external.utf8.count <= 128 })
    }

    @Test(
        "a notice with a colon is no person",
        arguments: [
            ("Cy added you to a group in the community: Gardens", 0),
            ("Cy created group \"Trip: north\"", 0), ("Cy opprettet gruppen «Tur: nord»", 1),
            ("Al la deg til i en gruppe i fellesskapet: Hager", 1),
        ])
    func notices(line: String, warningsCount: Int) throws {
        let sample = try read(line, "Al: a")
        #expect(members(sample) == ["Al"] && sample.history.tally[.notices].read == 1)
        #expect(sample.history.warnings.count == warningsCount)
    }

    @Test(
        "the creator owns the group",
        arguments: [
            "Bo created group \"A\"", "~\u{202F}Bo created this group", "You created group \"A\"",
            "\u{200E}Bo hat die Gruppe „A: b“ erstellt.", "Bo a créé le groupe « A »",
        ])
    func creator(line: String) throws {
        #expect(members(try read(line, "Al: a", "Bo: You deleted this message")) == ["Bo", "Al"])
    }

    @Test(arguments: ["Você apagou esta mensagem", "Apagou esta mensagem"])
    func `a deleted message is left out in each regional wording`(mark: String) throws {
        #expect(try read("Al: a", "Bo: \(mark)").texts == ["a"])
    }

    @Test(
        "a notice removes exactly those whom it names",
        arguments: [
            ("Al removed Ann, Cy, and Mum and Dad", ["Al", "Jo Ann"]),
            ("Al hat Jo\u{A0}Ann und Ann entfernt.", ["Al", "Mum and Dad"]),
            ("Mary Ann, Al and Jo Ann left", ["Ann", "Mum and Dad"]),
            ("Al named it \"We removed Ann and Cy\"", ["Al", "Ann", "Jo Ann", "Mum and Dad"]),
        ])
    func lists(line: String, staying: [String]) throws {
        #expect(
            members(try read("Al: a", "Ann: b", "Jo Ann: c", "Mum and Dad: d", line)) == staying)
    }

    @Test func `the marks of edits and deletions are nobody's words`() throws {
        let sample = try read(
            "Al: At six <This message was edited>", "Bo: This message was deleted", "Al: null",
            "Al: Gut \u{200E}<Diese Nachricht wurde bearbeitet.>", "Al: null <or nil>")
        #expect(sample.texts == ["At six", "Gut", "null <or nil>"])
        #expect(sample.history.tally[.messages].leftOutCount == 2)
    }

    @Test(
        "no-break spaces and long dashes lose no message",
        arguments: [" — Bo: ", " – Bo: ", "\u{A0}-\u{A0}Bo:\u{A0}", " - Bo\u{202F}:\u{202F}"])
    func signs(middle: String) throws {
        let (plain, other) = ("21/04/2023, 10:00 - Al: a\n", "21/04/2023, 10:00\(middle)b: c\n")
        for text in [plain + other, other + plain] {
            let sample = try Sample(["a.txt": Bytes(text)])
            #expect(Set(sample.texts) == ["a", "b: c"] && Set(members(sample)) == ["Al", "Bo"])
        }
    }

    @Test(
        "a line with an impossible time is part of a text",
        arguments: [("2023", "2030"), ("23", "30"), ("2023", "1999")])
    func strays(year: String, other: String) throws {
        let text = "Save the date\n20/12/\(other), 18:00 - Party: here"
        let sample = try Sample(["a.txt": Bytes("13/04/\(year), 10:00 - Al: \(text)")])
        #expect(sample.texts == [text] && sample.times == ["2023-04-13T10:00"])
    }

    @Test func `a writer's last messages in the future are refused`() {
        let text: Bytes = "21/04/2023, 10:00 - Al: a\n21/04/2031, 10:00 - Al: b"
        #expect(Sample.refusal(["a.txt": text]).contains("line 2: the time of this message"))
    }
}
