import Base
import ChatTypes
import ChatWire
import Testing

@Suite("The frame account")
struct AccountFrameTests {
    @Test(
        "names its change, and has no push number",
        arguments: zip(
            AccountEvent.allCases,
            ["login", "password", "email", "totp", "identities", "wrong_otp"]))
    func text(event: AccountEvent, name: String) throws {
        let text = Bytes(#"{"op":"account","change":"\#(name)"}"#)
        #expect(ServerFrame.account(event).encoded() == text)
        #expect(try ServerFrame.decode(text) == .account(event))
    }

    @Test("with a change of a later release is an unknown frame")
    func later() throws {
        let frame = try ServerFrame.decode(#"{"op":"account","change":"passkey"}"#)
        #expect(frame == .unknown(operation: "account", push: nil))
    }
}
