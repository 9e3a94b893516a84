import Configuration
import Foundation
import SystemIO
import Testing

@Suite("The secret with the server and the key of the bucket")
final class BucketSecretTests {
    private let folder = NSTemporaryDirectory() + "bucket-secrets-\(SystemRandom.seed())"

    init() throws { _ = try Secrets.create(folder) }

    deinit { #expect(throws: Never.self) { try FileManager.default.removeItem(atPath: folder) } }

    private func write(_ text: String, mode: mode_t = 0o600) throws {
        let path = BucketSecret.path(in: folder)
        try Data(text.utf8).write(to: URL(filePath: path))
        chmod(path, mode)
    }

    @Test func `it is optional, and may be written for a shell or on Windows`() throws {
        #expect(try BucketSecret.variables(in: folder) == nil)
        try write("\u{FEFF}# Files\r\nexport AWS_REGION='eu'\r\n\r\nAWS_SESSION_TOKEN = a#b==\r\n")
        let expected = ["AWS_REGION": "eu", "AWS_SESSION_TOKEN": "a#b=="]
        #expect(try BucketSecret.variables(in: folder) == expected)
    }

    @Test func `other users must not be able to read it`() throws {
        try write("AWS_REGION=eu", mode: 0o644)
        #expect(throws: SecretsFailure.self) { try BucketSecret.variables(in: self.folder) }
    }

    @Test(arguments: ["sesame", "sesame==", "AWS_SESSION_TOKEN sesame", "AWS_REGION=sesame"])
    func `a wrong line is named but not quoted, and does not stop a start`(line: String) throws {
        try write("AWS_REGION=eu\n" + line)
        let text = """
            { cluster: "tea", stateDirectory: ".", secretDirectory: ".",
              nodes: [{ id: 1, peerPort: 7081, clientPort: 8081, adminPort: 9081 }] }
            """
        let files = StartFiles(of: try .read(Array(text.utf8), file: "a", folder: folder))
        #expect(files.failures.isEmpty)
        #expect(files.warnings.map { $0.hasSuffix("line 2") && !$0.contains("sesame") } == [true])
    }
}
