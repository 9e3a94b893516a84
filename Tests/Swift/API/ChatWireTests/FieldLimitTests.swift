import Base
import ChatWire
import Testing

/// An operation starts only with a decoded body, so a field that the decoder refuses costs no hash,
/// no work on characters and no command.
@Suite("The decoder of a request checks the lengths of its fields")
struct FieldLimitTests {
    private func refusal<Value: Body>(_: Value.Type, _ text: String) -> ErrorReport? {
        do throws(FrameFailure) {
            _ = try Value(decoding: Bytes(text))
            return nil
        } catch {
            return error.report
        }
    }

    /// - Parameter body: has `@` in place of the field's text.
    private func check<Value: Body>(
        _ type: Value.Type, _ field: String, atMost maximum: Int, _ body: String
    ) {
        let parts = body.split(separator: "@").map { String($0) }
        func text(_ count: Int) -> String {
            parts.joined(separator: String(repeating: "x", count: count))
        }
        #expect(refusal(type, text(maximum)) == nil, "\(body)")
        for count in [maximum + 1, 600_000] {
            let report = refusal(type, text(count))
            #expect(report?.code == .invalidField && report?.field == field, "\(body)")
        }
    }

    @Test func accounts() {
        let (user, account) = (UserRequest.self, #""name":"a","password":"p""#)
        check(user, "name", atMost: 64, #"{"name":"@","password":"p"}"#)
        check(user, "display_name", atMost: 256, #"{\#(account),"display_name":"@"}"#)
        check(user, "email", atMost: 254, #"{\#(account),"email":"@"}"#)
        check(SessionRequest.self, "name", atMost: 254, #"{"name":"@","password":"p"}"#)
        check(ConfirmationRequest.self, "code", atMost: 1_024, #"{"code":"@"}"#)
    }

    @Test func profiles() {
        let profile = ProfileRequest.self
        check(profile, "display_name", atMost: 256, #"{"display_name":"@"}"#)
        check(profile, "email", atMost: 254, #"{"email":"@"}"#)
        check(profile, "about", atMost: 1_024, #"{"about":"@"}"#)
        check(profile, "status", atMost: 64, #"{"status":{"emoji":"@"}}"#)
        check(profile, "status", atMost: 256, #"{"status":{"text":"@"}}"#)
    }

    @Test func groups() {
        let creation = #"{"kind":"group","members":[],"title":"@"}"#
        check(ConversationRequest.self, "title", atMost: 1_024, creation)
        check(GroupEditRequest.self, "title", atMost: 1_024, #"{"title":"@"}"#)
    }

    @Test func `push tokens and uploads`() {
        check(PushRequest.self, "provider", atMost: 64, #"{"provider":"@","token":"t"}"#)
        check(PushRequest.self, "token", atMost: 4_096, #"{"provider":"own","token":"@"}"#)
        check(UploadRequest.self, "type", atMost: 125, #"{"name":"a","size":1,"type":"a/@;b=c"}"#)
    }

    @Test func `base64 is measured without its padding`() {
        func packages(_ count: Int) -> String {
            let text = Base64.text(of: Bytes([UInt8](repeating: 1, count: count)))
            return #"{"packages":["\#(text)"]}"#
        }
        #expect(refusal(KeyPackagesRequest.self, packages(4_096)) == nil)
        for count in 4_097...4_099 {
            let report = refusal(KeyPackagesRequest.self, packages(count))
            #expect(report?.message == "packages: \(count) bytes, 4096 at most")
        }
    }
}
