import Base
import MessageWire
import Testing

@Suite("Bytes that format 5 adds for partial purges")
struct FormatPurgeTests {
    @Test("the command is read and written the same")
    func cases() throws {
        let order = ExpiryOrder(through: FormatValues.laterTime, graceSeconds: 71)
        var recording = FormatRecording()
        recording.tags = 239...239
        try recording.add(cases: "expiryCommand", [ExpiryCommand.purgeExpired(order)])
        try recording.compare(with: "purge-cases.txt", of: .fifth)
    }
}
