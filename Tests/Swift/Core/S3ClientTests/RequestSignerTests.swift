import Base
import S3Client
import Testing

/// The key, the requests and the signatures are the examples of the Amazon S3 API Reference.
struct RequestSignerTests {
    private func sign(
        _ method: String, _ path: String, query: [RequestSigner.Field] = [],
        headers: [RequestSigner.Field] = [], body: Bytes = Bytes()
    ) -> (target: String, signature: String) {
        let signer = RequestSigner(
            keyID: "AKIAIOSFODNN7EXAMPLE", secret: "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY",
            sessionToken: nil, region: "us-east-1")
        let signed = signer.sign(
            method, path: path, query: query,
            headers: headers + [("host", "examplebucket.s3.amazonaws.com")],
            digest: SHA256.hash(body), at: WallTime(milliseconds: 1_369_353_600_000))
        return (signed.target, String(signed.headers.joined().suffix(64)))
    }

    @Test func `a range is read with the published signature`() {
        let signature = sign("GET", "/test.txt", headers: [("range", "bytes=0-9")]).signature
        #expect(signature == "f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41")
    }

    @Test func `an object is written with the published signature`() {
        let (target, signature) = sign(
            "PUT", "/test$file.text",
            headers: [
                ("x-amz-storage-class", "REDUCED_REDUNDANCY"),
                ("date", "Fri, 24 May 2013 00:00:00 GMT"),
            ], body: "Welcome to Amazon S3.")
        #expect(target == "/test%24file.text")
        #expect(signature == "98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd")
    }

    @Test func `queries have the published signatures`() {
        let bare = sign("GET", "/", query: [("lifecycle", "")]).signature
        #expect(bare == "fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543")
        let unsorted = sign("GET", "/", query: [("prefix", "J"), ("max-keys", "2")]).signature
        #expect(unsorted == "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7")
    }

    @Test func `only the path keeps its slashes`() {
        let target = sign("GET", "/a b/é~", query: [("token", "1+/=")]).target
        #expect(target == "/a%20b/%C3%A9~?token=1%2B%2F%3D")
    }
}
