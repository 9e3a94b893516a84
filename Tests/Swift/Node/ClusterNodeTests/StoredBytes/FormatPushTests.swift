import Base
import ChatTypes
import MembershipWire
import Testing

@Suite("Bytes of the options of push tokens in format 4")
struct FormatPushTests {
    private static let targets = [
        PushTarget(
            provider: "apns", token: "7",
            options: PushOptions(environment: .sandbox, bundleID: "org.example")),
        PushTarget(provider: "apns", token: "8", options: PushOptions(environment: .production)),
        PushTarget(
            provider: "fcm", token: "9", options: PushOptions(isDataOnly: true, channel: "chats")),
    ]

    @Test("targets are read and written the same")
    func targets() throws {
        var recording = FormatRecording()
        let (device, user) = (FormatValues.device, FormatValues.anna)
        for target in Self.targets {
            recording.add("target", target.encoded())
            let changes: [AccountCommand.Change] = [
                .setPush(device, target),
                .registerPush(device, target, by: LogInID(device: device, generation: 1)),
            ]
            for command in changes.map({ MembershipCommand.account(AccountCommand(user, $0)) }) {
                #expect(try MembershipCommand(decoding: command.encoded()) == command)
            }
        }
        try recording.compare(with: "push-options.txt", of: .fourth)
    }

    @Test("a provider of any length is not taken for options", arguments: [0, 96, 255])
    func refusedProvider(bytesCount: Int) throws {
        let target = PushTarget(provider: String(repeating: "p", count: bytesCount), token: "7")
        #expect(try PushTarget(decoding: target.encoded()) == target)
    }
}
