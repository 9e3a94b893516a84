import Base
import ChatTypes
import ChatWire
import ClientOperations
import ClusterRequests
import Gateway
import HTTPWire
import MembershipWire
import Settings
import Testing

@Suite("Calls about push notifications")
struct PushOperationTests {
    private static let point = Base64URL.encode(Bytes([UInt8](repeating: 4, count: 65)))
    private static let auth = Base64URL.encode(Bytes([UInt8](repeating: 1, count: 16)))

    private static func subscription(_ endpoint: String, auth: String = auth) -> String {
        #"{"endpoint":"\#(endpoint)","keys":{"p256dh":"\#(point)","auth":"\#(auth)"}}"#
    }

    private func rig(hasWebPush: Bool = true, apns: PushSettings.APNs? = nil) -> Rig {
        var settings = PushSettings()
        settings.hostsAllowed = ["*.push.example"]
        settings.apns = apns
        if hasWebPush { settings.webPush = PushSettings.WebPush(contact: "mailto:a@example.org") }
        return Rig(push: PushOffer(settings, webPushKey: "key"))
    }

    private func get(_ rig: inout Rig) throws -> HTTPResponse {
        let client = rig.connect()
        try rig.request(.get, "/v1/push", token: Rig.token(Rig.user(0)), on: client)
        return try #require(try rig.response(on: client))
    }

    /// The refusal, if there is one at once.
    private func put(_ token: String, _ rig: inout Rig) throws -> JSONValue? {
        try put(body: PushRequest(provider: "webpush", token: token).encoded().text ?? "", &rig)
    }

    private func put(body: String, _ rig: inout Rig) throws -> JSONValue? {
        let client = rig.connect()
        try rig.request(
            .put, "/v1/devices/6/push", body: body, token: Rig.token(Rig.user(0)), on: client)
        return try rig.response(on: client).map { try JSONValue.parse($0.body) }
    }

    @Test func `the providers come with the key if Web Push is on`() throws {
        var (on, off) = (rig(), rig(hasWebPush: false))
        #expect(try get(&on).body == #"{"providers":["webpush"],"webpush_key":"a2V5"}"#)
        #expect(try get(&off).body == #"{"providers":[]}"#)
    }

    @Test(
        "a bad subscription is refused with its cause, if the node does Web Push",
        arguments: [
            ("740f", "JSON"), ("{}", "https address"),
            (subscription("http://a.push.example/1"), "https address"),
            (subscription("https://a.push.example/1", auth: "AQ"), "keys.auth"),
            (subscription("https://push.example.org/1"), "push.example.org, which the setting"),
            (subscription("https://a.push.example:8443/1"), "push.hostsAllowed"),
        ])
    func refused(token: String, cause: String) throws {
        var (on, off) = (rig(), rig(hasWebPush: false))
        let report = try #require(try put(token, &on))
        #expect(report["code"]?.string == "invalid_field" && report["field"]?.string == "token")
        #expect(report["message"]?.string?.contains(cause) == true)
        #expect(on.asked.isEmpty)
        #expect(try put(token, &off) == nil)
        #expect(off.asked.count == 1)
    }

    @Test(
        "a wrong option is refused with its name and cause",
        arguments: [
            (#""apns","environment":"development""#, "environment", "must be one of"),
            (#""apns","environment":"sandbox""#, "environment", "sandboxKeyID"),
            (#""apns","bundle_id":"org.other""#, "bundle_id", "push.apns.otherTopics"),
            (#""apns","bundle_id":"a\r\nb""#, "bundle_id", "1 to 155 letters"),
            (#""apns","data_only":true"#, "data_only", "only for the provider fcm"),
            (#""own","bundle_id":"org.example""#, "bundle_id", "only for the provider apns"),
            (#""fcm","channel":"""#, "channel", "1 to 64 letters"),
            (#""fcm","channel":"\#(String(repeating: "a", count: 65))""#, "channel", "1 to 64"),
            (#""fcm","data_only":"yes""#, "data_only", "true"),
        ])
    func refused(fields: String, field: String, cause: String) throws {
        var rig = rig(apns: PushSettings.APNs(keyID: "K", team: "T", topic: "org.example"))
        let report = try #require(try put(body: #"{"token":"7","provider":\#(fields)}"#, &rig))
        #expect(report["code"]?.string == "invalid_field" && report["field"]?.string == field)
        #expect(report["message"]?.string?.contains(cause) == true)
        #expect(rig.asked.isEmpty)
    }

    @Test func `without a section for APNs a hook judges the options`() throws {
        var rig = rig()
        let options = PushOptions(environment: .sandbox, bundleID: "org.other")
        let body = PushRequest(provider: "apns", token: "7", options: options).encoded().text ?? ""
        #expect(try put(body: body, &rig) == nil)
        let change = AccountCommand.Change.registerPush(
            DeviceID(6), PushTarget(provider: "apns", token: "7", options: options),
            by: LogInID(device: DeviceID(5), generation: 0))
        let command = AccountCommand(Rig.user(0), change)
        #expect(rig.asked.map(\.question) == [.decide(.account(command))])
    }

    @Test("the command names the caller's log-in")
    func accepted() throws {
        var rig = rig()
        let token = Self.subscription("https://a.push.example/1")
        #expect(try put(token, &rig) == nil)
        let target = PushTarget(provider: "webpush", token: token)
        let logIn = LogInID(device: DeviceID(5), generation: 0)
        let change: AccountCommand.Change = .registerPush(DeviceID(6), target, by: logIn)
        let command = AccountCommand(Rig.user(0), change)
        #expect(rig.asked.map(\.question) == [.decide(.account(command))])
    }
}
