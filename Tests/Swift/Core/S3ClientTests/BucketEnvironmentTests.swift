import S3Client
import Testing

/// These tests only read variables. They make no client, and send nothing.
struct BucketEnvironmentTests {
    private func tokenService(_ changes: [String: String]) throws -> String? {
        let role = [
            "AWS_ENDPOINT_URL": "https://{bucket}.s3.amazonaws.com:443/", "AWS_ROLE_ARN": "role",
            "AWS_WEB_IDENTITY_TOKEN_FILE": "token", "AWS_DEFAULT_REGION": "eu-west-1",
        ]
        return try BucketEnvironment(bucket: "backups") { changes[$0] ?? role[$0] }.tokenService
    }

    @Test func `a bucket at Amazon has the token service of its region`() throws {
        #expect(try tokenService([:]) == "https://sts.eu-west-1.amazonaws.com")
        #expect(try tokenService(["AWS_REGION": "moon"]) == "https://sts.moon.amazonaws.com")
        #expect(try tokenService(["AWS_ENDPOINT_URL_STS": "http://sts.test/"]) == "http://sts.test")
    }

    @Test func `an access key takes precedence over a role`() throws {
        #expect(try tokenService(["AWS_ACCESS_KEY_ID": "a", "AWS_SECRET_ACCESS_KEY": "b"]) == nil)
    }

    @Test(arguments: [
        ("AWS_ENDPOINT_URL", "https://s3.test", "set AWS_ENDPOINT_URL_STS"),
        ("AWS_ENDPOINT_URL", "https://s3.test/{bucket}", "AWS_ENDPOINT_URL must"),
        ("AWS_ENDPOINT_URL", "https://{name}.s3.test", "AWS_ENDPOINT_URL must"),
        ("AWS_ENDPOINT_URL_STS", "sts.test", "AWS_ENDPOINT_URL_STS must"),
        ("AWS_DEFAULT_REGION", "a.test/", "AWS_DEFAULT_REGION must"),
        ("AWS_ROLE_ARN", " ", "set AWS_ROLE_ARN"),
    ])
    func `a wrong variable is named`(name: String, value: String, start: String) {
        let failure = #expect(throws: BucketFailure.self) { try tokenService([name: value]) }
        #expect(failure?.description.hasPrefix(start) == true)
    }
}
