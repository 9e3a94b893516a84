import Base
import Configuration
import Foundation
import Settings
import SystemIO
import Testing

@Suite("Secret files")
final class SecretFileTests {
    private let folder = NSTemporaryDirectory() + "secrets-\(SystemRandom.seed())"

    init() throws { _ = try Secrets.create(folder) }

    deinit { #expect(throws: Never.self) { try FileManager.default.removeItem(atPath: folder) } }

    private func text(of name: String) throws -> String {
        try String(contentsOfFile: "\(folder)/\(name)", encoding: .utf8)
    }

    private func write(_ name: String, _ text: String, as encoding: String.Encoding = .utf8) throws
    {
        try #require(text.data(using: encoding)).write(to: URL(filePath: "\(folder)/\(name)"))
        chmod("\(folder)/\(name)", 0o600)
    }

    private func newKey() -> String {
        (0..<4).map { _ in HexDigits.encode(SystemRandom.seed()) }.joined()
    }

    private func rotate(lifetime: Int = 60) throws -> Secrets.Rotation {
        try Secrets.rotateTokens(folder, lifetime: lifetime)
    }

    private func others() throws -> [String] {
        try Secrets.load(folder).otherTokens.map { HexDigits.encode($0) }
    }

    @Test(
        "keep their value however they were saved",
        arguments: [
            String.Encoding.utf8, .utf16LittleEndian, .utf16BigEndian, .utf32LittleEndian,
            .utf32BigEndian,
        ], ["#", "# \t\r\n \r\n", " #\u{A0}\r\u{1A}"])
    func saved(encoding: String.Encoding, form: String) throws {
        let key = newKey()
        try write("admin", "\u{FEFF}" + form.replacing("#", with: key.uppercased()), as: encoding)
        try write("coordination-super", "\u{FEFF}zoë:abc= \r\n", as: encoding)
        try write("coordination-users", "\u{FEFF}anna: grün \r\n\r\nben:x", as: encoding)
        let secrets = try Secrets.load(folder)
        #expect(secrets.admin.text == key)
        #expect(secrets.coordinationSuper == "zoë:abc=")
        #expect(secrets.coordinationUsers.map(\.name) == ["anna", "ben"])
        #expect(secrets.coordinationUsers.map(\.password) == [" grün ", "x"])
    }

    @Test(
        "are refused with the cause",
        arguments: [
            ("\"#\"", "character 1 is a quotation mark"), ("#\n#", "it has 2 lines"),
            ("#ab", "it has 66 digits"), (" \n", "it is empty"), ("# -", "character 65 is a blank"),
        ])
    func refused(form: String, cause: String) throws {
        try write("tokens", form.replacing("#", with: newKey()))
        let failure = #expect(throws: SecretsFailure.self) { try Secrets.load(folder) }
        #expect(failure?.message.hasSuffix(cause) == true)
    }

    @Test(arguments: [
        (String.Encoding.utf16LittleEndian, "without a byte-order mark"),
        (.isoLatin1, "Windows-1252: save it as UTF-8 (line 2)"),
    ])
    func `in another encoding are refused after their mode`(
        encoding: String.Encoding, cause: String
    ) throws {
        func refusal() -> String {
            #expect(throws: SecretsFailure.self) { try Secrets.load(folder) }?.message ?? ""
        }
        try write("coordination-users", "ben:x\r\nanna:grün", as: encoding)
        #expect(refusal().contains(cause))
        chmod(folder + "/coordination-users", 0o644)
        #expect(refusal().hasPrefix("is accessible to others"))
    }

    @Test("may be read by the group, but not changed")
    func group() throws {
        chmod(folder, 0o750)
        chmod(folder + "/admin", 0o440)
        _ = try Secrets.load(folder)
        chmod(folder + "/admin", 0o460)
        #expect(throws: SecretsFailure.self) { try Secrets.load(folder) }
    }

    @Test("accept no old key after tokens was replaced", arguments: [1, 2], ["create", "by hand"])
    func replaced(stepsCount: Int, way: String) throws {
        for _ in 0..<stepsCount { _ = try rotate() }
        #expect(try others().count == 1)
        if way == "create" {
            unlink(folder + "/tokens")
            #expect(try Secrets.create(folder) == ["tokens"])
        } else {
            try write("tokens", newKey())
        }
        #expect(try others().isEmpty)
        #expect(try rotate() == .prepared)
        #expect(try others().map { $0 + "\n" } == [text(of: "tokens-next")])
    }

    @Test("ignore the keys that a copy of the directory has left behind")
    func leftBehind() throws {
        _ = try rotate()
        let next = try text(of: "tokens-next")
        _ = try rotate()
        try write("tokens-next", next)
        let previous = try text(of: "tokens-previous")
        #expect(try others().count == 1)
        #expect(try rotate(lifetime: 0) == .finished)
        try write("tokens-previous", previous)
        #expect(try others().isEmpty)
    }

    @Test("go on with the rotation of an earlier version")
    func earlierRotation() throws {
        let (old, new) = (try text(of: "tokens"), newKey())
        try write("tokens-next", new)
        #expect(try others() == [new])
        #expect(try rotate() == .switched)
        unlink(folder + "/tokens-rotation")
        #expect(try others().map { $0 + "\n" } == [old])
        #expect(throws: SecretsFailure.self) { try self.rotate() }
        try write("tokens", newKey())
        #expect(try others().isEmpty)
    }

    @Test("end the rotation of an earlier version if tokens was written later")
    func earlierRotationReplaced() throws {
        try write("tokens-previous", newKey())
        try FileManager.default.setAttributes(
            [.modificationDate: Date(timeIntervalSinceNow: -3_600)],
            ofItemAtPath: folder + "/tokens-previous")
        #expect(try others().isEmpty)
        #expect(try rotate(lifetime: 86_400) == .finished)
    }
}
