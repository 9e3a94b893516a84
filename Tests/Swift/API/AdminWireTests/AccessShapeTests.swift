import AdminWire
import Base
import Testing

@Suite struct AccessShapeTests {
    @Test("log-ins, identities and the summary of an account are read as they were written")
    func roundTrips() throws {
        var logIn = LogInStatus(id: "4-1", device: DeviceID(4), client: "web 1")
        var identity = IdentityStatus(id: "0a", external: "a\"b")
        var summary = AccessSummary(hasPassword: false)
        let bare = (logIn, identity, summary)
        let time = WallTime(milliseconds: 7)
        (logIn.began, logIn.refreshed, logIn.ip) = (time, time, "::1")
        (identity.issuer, identity.linked) = ("work", time)
        (summary.recoveryEmail, summary.standing) = ("a@b.example", .confirmed)
        (summary.nextEmail, summary.recoveryCodesCount) = ("c@b.example", 0)
        try expectRoundTrip(LogInStatusList(logIns: [bare.0, logIn]))
        try expectRoundTrip(IdentityList(identities: [bare.1, identity]))
        try expectRoundTrip(bare.2)
        try expectRoundTrip(summary)
    }

    @Test("a change of one log-in or identity needs its id", arguments: ["revoke-login", "unlink"])
    func ids(action: String) throws {
        #expect(throws: AdminFailure.self) {
            try AccountChange.decode(Bytes(#"{"action":"\#(action)"}"#))
        }
        let change = try AccountChange.decode(Bytes(#"{"action":"\#(action)","id":"4-1"}"#))
        #expect(change.id == "4-1")
        try expectRoundTrip(change)
    }
}
