import Base
import S3Client
import Testing

@Suite("A node's requests to a bucket")
struct ObjectCallTests {
    private func call(
        _ action: ObjectRequest.Action, at address: String = "s3://files/a/chat"
    ) throws -> ObjectCall {
        try ObjectCall(ObjectRequest(action, at: address))
    }

    private func listing(_ objects: KeyValuePairs<String, Int>) -> [UInt8] {
        let rows = objects.map {
            "<Contents><Key>\($0.key)</Key><Size>\($0.value)</Size>"
                + "<LastModified>2026-01-01T00:00:00Z</LastModified></Contents>"
        }
        return Array("<ListBucketResult>\(rows.joined())</ListBucketResult>".utf8)
    }

    @Test(arguments: [("s3://files", "owner"), ("s3://files/a/chat", "a/chat/owner")])
    func `a key is below the prefix`(address: String, expected: String) throws {
        let call = try call(.delete(key: "owner"), at: address)
        let key: String? = if case .delete(let key) = call.request { key } else { nil }
        #expect(key == expected)
        #expect(call.bucket == "files")
    }

    @Test(arguments: ["", "s3://", "files/chat", "s3://a:1/chat", "s3://files/../b", "s3://a b"])
    func `a wrong address is refused`(address: String) {
        #expect(throws: BucketFailure.self) { try call(.read(key: "owner"), at: address) }
    }

    @Test func `an answer without an object depends on the request`() throws {
        #expect(try call(.read(key: "k")).result(of: .success(nil)) == .missing)
        #expect(try call(.read(key: "k")).result(of: .success([])) == .bytes(Bytes()))
        #expect(try call(.delete(key: "k")).result(of: .success(nil)) == .done)
        let claim = try call(.writeIfAbsent(key: "k", Bytes()))
        #expect(claim.result(of: .success(nil)) == .exists)
        #expect(claim.result(of: .success([])) == .done)
    }

    @Test func `a listing has relative keys, no folders and no neighbours`() throws {
        let call = try call(.list(token: nil))
        let page = call.result(of: .success(listing(["a/chat/": 0, "a/chat/7/x": 3])))
        #expect(page == .page([ListedObject(key: "7/x", bytesCount: 3)], next: nil))
        let refusal = ObjectResult.failure("the answer is no listing. Check AWS_ENDPOINT_URL")
        #expect(call.result(of: .success(listing(["a/chat-2/owner": 3]))) == refusal)
        #expect(call.result(of: .success(nil)) == refusal)
    }
}
