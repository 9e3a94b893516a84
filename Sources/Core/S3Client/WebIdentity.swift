import Base
import SystemIO

/// Exchanges the token of a Kubernetes service account for a temporary access key of an IAM role.
///
/// Source: AWS Security Token Service, `AssumeRoleWithWebIdentity`.
struct WebIdentity: Sendable {
    let service: ServerAddress
    private let tokenFile: String
    private let role: String
    private let sessionName: String
    private let region: String

    init(
        tokenFile: String, _ variables: Variables, region: String, for server: ServerAddress
    ) throws(BucketFailure) {
        (self.tokenFile, self.region) = (tokenFile, region)
        role = try variables.required("AWS_ROLE_ARN", "the role that the token may assume")
        sessionName = try variables.value("AWS_ROLE_SESSION_NAME") ?? "rookery"
        // The token is a secret, so it goes to Amazon by default only if the bucket is there.
        let domain = [".amazonaws.com", ".amazonaws.com.cn"].first { server.host.hasSuffix($0) }
        let name = "AWS_ENDPOINT_URL_STS"
        let url: String
        if let domain, try variables.value(name) == nil {
            url = "https://sts.\(region)\(domain)"
        } else {
            url = try variables.required(name, "the server that exchanges the token for a key")
        }
        service = try ServerAddress(url, from: name)
    }

    /// Reads the file each time, because Kubernetes replaces the token before it expires.
    func request(id: HTTPTransfer.ID) throws(BucketFailure) -> HTTPTransfer {
        let name = "the token in AWS_WEB_IDENTITY_TOKEN_FILE"
        let content: Bytes
        do throws(SystemCallFailure) {
            content = try OpenFile(tokenFile, .read).read(0..<2 * Variables.valueBytesMaximum)
        } catch {
            // The path is left out, because the variable may hold the token itself by mistake.
            let cause = SystemCallFailure(error.call, code: error.code)
            throw BucketFailure("cannot read \(name): \(cause)")
        }
        let text = String(decoding: content.array, as: UTF8.self)
        guard let token = try Variables.word(in: text, called: name) else {
            throw BucketFailure("\(name) is empty")
        }
        let form = RequestSigner.encoded([
            ("Action", "AssumeRoleWithWebIdentity"), ("Version", "2011-06-15"),
            ("DurationSeconds", "\(RoleKey.lifetimeSeconds)"), ("RoleArn", role),
            ("RoleSessionName", sessionName),
            ("WebIdentityToken", token),
        ])
        return HTTPTransfer(
            id: id, url: service.url + "/",
            headers: ["Content-Type: application/x-www-form-urlencoded"], body: Array(form.utf8),
            version: .http1)
    }

    func signer(
        from result: Result<HTTPTransfer.Answer, HTTPTransfer.Failure>
    ) -> Result<RequestSigner, FailedAttempt> {
        var failed: FailedAttempt
        switch result {
        case .success(let answer) where answer.status == 200:
            if let key = XMLText(answer.body).all("Credentials").first, let id = key["AccessKeyId"],
                let secret = key["SecretAccessKey"], let token = key["SessionToken"]
            {
                return .success(
                    RequestSigner(keyID: id, secret: secret, sessionToken: token, region: region))
            }
            failed = FailedAttempt(cause: "the answer is incomplete", isTransient: true)
        case .success(let answer):
            let refusal = BucketRefusal(answer)
            failed = FailedAttempt(refusal)
            failed.cause = refusal.answer
        case .failure(let failure): failed = FailedAttempt(failure)
        }
        failed.cause = "\(service.url) gives no key for AWS_ROLE_ARN: \(failed.cause)"
        return .failure(failed)
    }
}
