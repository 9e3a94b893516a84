import Base
import ChatTypes
import MessageWire
import Testing

@Suite("Commands for message groups whose outcome is unknown")
struct MessageRepetitionTests {
    private static func post(_ action: Amendment.Action?) -> MessageCommand {
        var post = Post(
            chat: ChatID(1), sender: UserID(1), clientID: ClientMessageID(high: 1, low: 1),
            body: MessageBody(text: Bytes("hello")))
        post.extras = action.map { MessageExtras(amendment: Amendment($0, of: SequenceNumber(2))) }
        return .post(post)
    }

    @Test(arguments: [true, false])
    func `a command that has an opposite is not repeated`(isOn: Bool) {
        let following = Following(
            chat: ChatID(1), user: UserID(1), thread: SequenceNumber(2), isOn: isOn)
        let commands: [MessageCommand] = [
            .follow(following), Self.post(.react(emoji: Bytes("+"), isOn: isOn)),
            Self.post(.pin(isOn: isOn)),
            .attachment(.bucket(isOn ? .turnOn(address: "s3://files/chat") : .turnOff)),
            .attachment(.bucket(.step(isOn ? .copied([]) : .recopy, epoch: 1))),
            .expiry(isOn ? .acceptTime : .forgetFiles([])),
        ]
        for command in commands { #expect(!command.isRepeatable, "\(command)") }
    }

    @Test func `messages, edits, deletions and marks are repeated`() {
        let commands: [MessageCommand] = [
            Self.post(nil), Self.post(.edit), Self.post(.delete), .mark([]), .erase(UserID(1)),
        ]
        for command in commands { #expect(command.isRepeatable, "\(command)") }
    }
}
