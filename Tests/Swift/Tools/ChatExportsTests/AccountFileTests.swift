import Base
import ChatExports
import Testing

@Suite("A list of accounts")
struct AccountFileTests {
    private static let hash = "$1$salt$" + String(repeating: "a", count: 22)

    private func accounts(_ bytes: Bytes, encoding: String? = nil) throws -> [[String?]] {
        try Sample.with(["list": bytes]) { path in
            var (list, all) = (
                try AccountFile(ExportFiles(path, encoding: encoding)), [[String?]]()
            )
            while let one = try list.next()?.account.get() {
                all.append([one.name, one.displayName, one.email, one.external, one.hash])
            }
            return all
        }
    }

    @Test(
        "is read as spreadsheets save it",
        arguments: [
            "name,display_name,email,external,hash\nida,\"Moe, Ida\",i@a.test,7,\(hash)",
            "\u{FEFF}sep=;\r\nOld ID;User name;Name;Room;E-Mail;Hash\r\n;;;;;\r\n"
                + "7; ida ;Moe, Ida;\"a\r\n\"\"b\"\"\";i@a.test;\(hash)\r\n",
            "Staff\r\rLogin\tFull name\tMail\tExternal\tPassword\r"
                + "ida\tMoe, Ida\ti@a.test\t7\t\(hash)",
        ])
    func forms(text: String) throws {
        #expect(try accounts(Bytes(text)) == [["ida", "Moe, Ida", "i@a.test", "7", Self.hash]])
    }

    @Test(
        "has quoted fields also between tabs",
        arguments: [
            (#""Moe, Ida""#, "Moe, Ida"), (#""Ida ""I"" Moe""#, #"Ida "I" Moe"#),
            ("\"Ida\tMoe\"", "Ida\tMoe"), (#""Big" Ida"#, #""Big" Ida"#), (#""Ida"#, #""Ida"#),
        ])
    func quotes(field: String, name: String) throws {
        let line = Bytes("ida\t\(field)\t\(Self.hash)")
        #expect(try accounts(line) == [["ida", name, nil, nil, Self.hash]])
    }

    @Test(
        "may have rows with only a name",
        arguments: [
            "name,email\nida,", "name;hash\nida", "Our staff\nName\nida", "User\nname,hash\nida,",
            "ida\t\t", "ida::", "name;\nida;", "ida\n", "[Staff]\nname\nida",
        ])
    func names(text: String) throws {
        #expect(try accounts(Bytes(text)) == [["ida", nil, nil, nil, nil]])
    }

    @Test(
        "makes no account of a title, a note or a total",
        arguments: ["name,email\nTotal,", "name\nas of May", "name,email\n12,", "Staff", "a\tword"])
    func notes(text: String) {
        #expect(throws: ExportFailure.self) { try accounts(Bytes(text)) }
    }

    @Test func `without a heading has no fourth column`() {
        let line = Bytes("ida\tIda\ti@a.test\t\(Self.hash)")
        #expect(throws: ExportFailure.self) { try accounts(line) }
    }

    @Test func `in an old encoding needs that encoding's name`() throws {
        let bytes = Bytes(Array("name;full name\nzoe;Zo".utf8) + [0xEB])
        let failure = #expect(throws: ExportFailure.self) { try accounts(bytes) }
        #expect(failure?.description.contains("line 2: the text is not UTF-8") == true)
        #expect(try accounts(bytes, encoding: "windows-1252") == [["zoe", "Zoë", nil, nil, nil]])
    }

    /// For this code page, iconv holds each letter back until it has seen the next byte.
    @Test func `in CP1258 keeps its last letter`() throws {
        let bytes = Bytes(Array("name;full name\ndao;".utf8) + [0xD0, 0xE0, 0x6F])
        #expect(try accounts(bytes, encoding: "CP1258") == [["dao", "Đào", nil, nil, nil]])
    }

    @Test func `in UTF-16 needs a byte-order mark, or the encoding's name`() throws {
        let wide = "full name\tname\r\nЮля\tjulia".utf16.flatMap {
            [UInt8($0 & 255), UInt8($0 >> 8)]
        }
        let expected = [["julia", "Юля", nil, nil, nil]]
        #expect(try accounts(Bytes([0xFF, 0xFE] + wide)) == expected)
        #expect(try accounts(Bytes(wide), encoding: "UTF-16LE") == expected)
        for encoding in [nil, "windows-1252"] {
            let failure = #expect(throws: ExportFailure.self) {
                try accounts(Bytes(wide), encoding: encoding)
            }
            #expect(failure?.description.contains("without a byte-order mark") == true)
        }
    }

    @Test(
        "has a hash that can never log in refused by its method",
        arguments: [
            ("$argon2id$v=19$m=1,t=1,p=1$c2FsdA$a2V5", "Argon2"), ("$2b$10$cut", "bcrypt"),
            (String(repeating: "ab", count: 16), "MD5"), ("pbkdf2_md5$1$a$b", "PBKDF2"),
        ])
    func refusals(hash: String, method: String) {
        let text = #expect(throws: ExportFailure.self) { try OldHash.accepted(hash) }?.description
        #expect(text?.contains(method) == true && text?.contains(hash) == false)
    }

    @Test(arguments: [
        #"[{"name":"ida"}]"#, "\u{FEFF}[\r\n {\n\"name\": \"ida\"}]", #"["ida"]"#, "[]",
    ])
    func `as a JSON array is told to use JSON lines`(text: String) {
        let failure = #expect(throws: ExportFailure.self) { try accounts(Bytes(text)) }
        #expect(failure?.description.contains("is a JSON array: put each account on a") == true)
    }
}
