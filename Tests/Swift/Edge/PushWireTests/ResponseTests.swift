import Base
import PushWire
import Settings
import Testing

private typealias Row = (status: Int, word: String, outcome: PushAnswer.Outcome)

private func device(_ seconds: Int) -> PushAnswer.Outcome {
    .deviceFailed(retryAfter: .seconds(seconds))
}

private func notice(_ seconds: Int) -> PushAnswer.Outcome {
    .noticeFailed(retryAfter: .seconds(seconds))
}

private func service(_ seconds: Int) -> PushAnswer.Outcome {
    .serviceFailed(retryAfter: .seconds(seconds))
}

@Suite("Answers of push services")
struct ResponseTests {
    private func response(
        _ status: Int, _ word: String, of provider: PushProvider, after wait: Duration? = nil
    ) -> PushResponse {
        let body: JSONValue =
            provider == .fcm
            ? ["error": ["status": .text(word), "details": [[:], ["errorCode": .text(word)]]]]
            : ["reason": .text(word)]
        return PushResponse(status: status, body: body.encoded(), retryAfter: wait)
    }

    private func check(_ rows: [Row], of provider: PushProvider) {
        for row in rows {
            let reason = "status \(row.status)" + (row.word.isEmpty ? "" : ", \(row.word)")
            #expect(
                response(row.status, row.word, of: provider).answer(of: provider)
                    == PushAnswer(row.outcome, reason: reason))
        }
    }

    @Test func webPushFollowsTheTable() {
        let rows: [Row] = [
            (201, "", .delivered), (202, "", .delivered), (404, "", .dead), (410, "", .dead),
            (301, "", .rejected), (400, "VapidPkHashMismatch", .rejected), (401, "", .rejected),
            (403, "", .rejected), (413, "PayloadTooLarge", .rejected),
            (403, "BadJwtToken", service(0)), (400, "IdleTimeout", notice(0)),
            (406, "", device(10)), (429, "TooManyRequests", device(10)), (500, "", notice(0)),
            (502, "", device(0)), (503, "Shutdown", notice(0)), (504, "", notice(0)),
        ]
        check(rows, of: .webPush)
        let mozilla = PushResponse(status: 401, body: #"{"errno":109,"message":"secret"}"#)
        #expect(mozilla.answer(of: .webPush).reason == "status 401, errno 109")
    }

    @Test func fcmFollowsTheTable() {
        let rows: [Row] = [
            (200, "", .delivered), (404, "UNREGISTERED", .dead), (410, "", .dead),
            (404, "NOT_FOUND", .rejected), (400, "INVALID_ARGUMENT", .rejected),
            (403, "SENDER_ID_MISMATCH", .tokenRefused), (401, "THIRD_PARTY_AUTH_ERROR", .rejected),
            (401, "UNAUTHENTICATED", service(10)), (403, "PERMISSION_DENIED", service(10)),
            (429, "QUOTA_EXCEEDED", device(60)), (500, "INTERNAL", notice(10)),
            (503, "UNAVAILABLE", notice(10)), (502, "", notice(10)), (307, "", service(10)),
        ]
        check(rows, of: .fcm)
    }

    @Test func apnsFollowsTheTable() {
        let rows: [Row] = [
            (200, "", .delivered), (410, "Unregistered", .dead), (410, "ExpiredToken", .dead),
            (400, "BadDeviceToken", .tokenRefused), (400, "DeviceTokenNotForTopic", .tokenRefused),
            (403, "Forbidden", .rejected), (404, "BadPath", .rejected), (413, "", .rejected),
            (400, "BadTopic", service(0)), (400, "TopicDisallowed", service(0)),
            (400, "IdleTimeout", notice(0)), (403, "InvalidProviderToken", service(0)),
            (403, "ExpiredProviderToken", service(0)), (302, "", service(0)),
            (429, "TooManyProviderTokenUpdates", service(60)),
            (429, "TooManyRequests", device(10)), (503, "Shutdown", notice(900)),
        ]
        check(rows, of: .apns)
    }

    @Test(arguments: [
        (#""message":"The registration token is not a valid FCM registration token""#, true),
        (#""details":[{"fieldViolations":[{"field":"message.token"}]}]"#, true),
        (#""details":[{"fieldViolations":[{"field":"message.data[0].value"}]}]"#, false),
        (#""message":"Android message is too big""#, false),
    ])
    func anInvalidArgumentCountsAgainstTheTokenOnlyIfItNamesIt(error: String, isToken: Bool) {
        let response = PushResponse(status: 400, body: Bytes(#"{"error":{\#(error)}}"#))
        #expect(response.answer(of: .fcm).outcome == (isToken ? .tokenRefused : .rejected))
    }

    @Test func retryAfterCountsUnlessTheServiceDemandsMore() {
        func outcome(_ status: Int, _ provider: PushProvider, _ wait: Int) -> PushAnswer.Outcome {
            response(status, "", of: provider, after: .seconds(wait)).answer(of: provider).outcome
        }
        #expect(outcome(429, .webPush, 2) == device(2))
        #expect(outcome(503, .webPush, 120) == notice(120))
        #expect(outcome(429, .fcm, 2) == device(60))
        #expect(outcome(429, .fcm, 120) == device(120))
    }

    @Test(arguments: PushProvider.allCases)
    func aReasonRepeatsNoUnknownText(provider: PushProvider) {
        #expect(response(400, "ab12", of: provider).answer(of: provider).reason == "status 400")
        #expect(PushResponse(status: 400, body: "<p>").answer(of: provider).reason == "status 400")
    }

    @Test func onlyARefusalOfTheNodesTokenAsksForANewOne() {
        #expect(response(401, "UNAUTHENTICATED", of: .fcm).asksForNewToken(of: .fcm))
        #expect(!response(401, "THIRD_PARTY_AUTH_ERROR", of: .fcm).asksForNewToken(of: .fcm))
        #expect(response(403, "ExpiredProviderToken", of: .apns).asksForNewToken(of: .apns))
        #expect(!response(403, "InvalidProviderToken", of: .apns).asksForNewToken(of: .apns))
    }

    @Test func anAccessTokenMustFitIntoAHeaderAndHasABoundedLife() {
        func token(_ text: String, _ seconds: Int64) -> FCMAccessToken? {
            let body: JSONValue = ["access_token": .text(text), "expires_in": .integer(seconds)]
            return PushResponse(status: 200, body: body.encoded()).accessToken
        }
        #expect(token("a.b", 3599)?.lifetime == .seconds(3599))
        #expect(token("a.b", .max)?.lifetime == .seconds(43_200))
        #expect(token("a\r\nb: c", 3599) == nil && token("", 3599) == nil)
        #expect(
            PushResponse(status: 400, body: #"{"error":"invalid_grant"}"#).accessRefusal
                == PushAnswer(service(10), reason: "no access token: status 400, invalid_grant"))
    }
}
