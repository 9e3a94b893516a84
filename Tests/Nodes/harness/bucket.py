"""A small S3 server in memory, with the one bucket "backups". It checks signatures and hashes."""

import base64
import datetime
import hashlib
import hmac
import http.server
import re
import threading
import urllib.parse
from collections.abc import Callable
from typing import Any, Self

Answer = tuple[int, bytes]
PAGE_KEYS = 5
SECRET = "secret-of-the-bucket"


def refusal(status: int, code: str) -> Answer:
    return status, f"<Error><Code>{code}</Code><Message>No &amp; no.</Message></Error>".encode()


class Requests(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: "MockBucket"

    def serve(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"] or 0))
        url = urllib.parse.urlsplit(self.path)
        bucket, _, key = url.path[1:].partition("/")
        if self.server.is_named_in_host:
            bucket, key = "backups", url.path[1:]
        query = dict(urllib.parse.parse_qsl(url.query, keep_blank_values=True))
        checksum = base64.b64encode(hashlib.md5(body).digest()).decode()
        if self.command == "POST":
            status, content = self.server.assume_role(dict(urllib.parse.parse_qsl(body.decode())))
        elif self.server.is_named_in_host and not self.headers["Host"].startswith("localhost:"):
            status, content = refusal(403, "SecondLevelDomainForbidden")
        elif "Credential=anna/" not in self.headers.get("Authorization", ""):
            status, content = refusal(403, "InvalidAccessKeyId")
        elif not self.is_signed(url.path, query):
            status, content = refusal(403, "SignatureDoesNotMatch")
        elif self.headers["x-amz-security-token"] != self.server.session_token:
            status, content = refusal(400, "ExpiredToken")
        elif self.command == "PUT" and self.headers["Content-MD5"] != checksum:
            status, content = refusal(400, "InvalidRequest")
        elif self.headers["x-amz-content-sha256"] != hashlib.sha256(body).hexdigest():
            status, content = refusal(400, "XAmzContentSHA256Mismatch")
        elif bucket != self.server.name:
            status, content = refusal(404, "NoSuchBucket")
        elif self.headers["If-None-Match"] and not self.server.has_conditions:
            status, content = refusal(501, "NotImplemented")
        elif self.headers["If-None-Match"] == "*" and key in self.server.objects:
            status, content = refusal(412, "PreconditionFailed")
        else:
            status, content = self.server.answer(self.command, key, query, body)
        if status == 200 and self.headers["Range"]:
            first, last = map(int, self.headers["Range"].removeprefix("bytes=").split("-"))
            status, content = 206, content[first : last + 1]
        self.send_response(status)
        self.send_header("Content-Length", str(len(content)))
        self.send_header("Retry-After", "0")
        for name, value in self.server.fields.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(content)

    do_GET = do_PUT = do_DELETE = do_POST = serve

    def handle_expect_100(self) -> bool:
        self.server.was_asked_to_continue = True
        return super().handle_expect_100()

    def is_signed(self, path: str, query: dict[str, str]) -> bool:
        given = dict(re.findall(r"(\w+)=([^, ]+)", self.headers["Authorization"]))
        time, names = self.headers["x-amz-date"], given["SignedHeaders"]
        request = [
            self.command,
            path,
            urllib.parse.urlencode(sorted(query.items()), quote_via=urllib.parse.quote),
            "".join(f"{name}:{self.headers[name]}\n" for name in sorted(names.split(";"))),
            names,
            self.headers["x-amz-content-sha256"],
        ]
        scope = [time[:8], self.server.region, "s3", "aws4_request"]
        digest = hashlib.sha256("\n".join(request).encode()).hexdigest()
        code = f"AWS4{SECRET}".encode()
        for text in [*scope, "\n".join(["AWS4-HMAC-SHA256", time, "/".join(scope), digest])]:
            code = hmac.digest(code, text.encode(), "sha256")
        return code.hex() == given["Signature"]

    def log_message(self, *_: Any) -> None:
        """Keeps requests out of the tests' output."""


class MockBucket(http.server.ThreadingHTTPServer):
    """`fault` gets the method and the key of each request, and may answer in its place."""

    request_queue_size = 64

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Requests)
        self.objects: dict[str, tuple[bytes, str]] = {}
        self.written: list[str] = []
        self.fault: Callable[[str, str], Answer | None] = lambda *_: None
        self.was_asked_to_continue = False
        self.name = "backups"
        self.has_conditions = True
        # Further header fields of each answer.
        self.fields: dict[str, str] = {}
        self.rules: Answer = refusal(404, "NoSuchLifecycleConfiguration")
        self.archived: set[str] = set()
        self.region = "us-east-1"
        # Then the bucket is called "localhost", which needs no name server.
        self.is_named_in_host = False
        # What the token service takes, and the one session token that is valid.
        self.pod_token = "secret-of-the-pod+1"
        self.session_token: str | None = None
        self.issued_count = 0
        self.environment = {
            "AWS_ENDPOINT_URL": f"http://127.0.0.1:{self.server_port}",
            "AWS_ACCESS_KEY_ID": "anna",
            "AWS_SECRET_ACCESS_KEY": SECRET,
        }

    def __enter__(self) -> Self:
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()

    def answer(self, method: str, key: str, query: dict[str, str], body: bytes) -> Answer:
        if answer := self.fault(method, key):
            return answer
        if method == "PUT":
            now = datetime.datetime.now(datetime.UTC)
            self.objects[key] = body, f"{now:%Y-%m-%dT%H:%M:%S}.000Z"
            self.written.append(key)
            self.archived.discard(key)
            return 200, b""
        if method == "DELETE":
            self.objects.pop(key, None)
            return 204, b""
        if "lifecycle" in query:
            return self.rules
        if not key:
            return 200, self.listing(query).encode()
        if key in self.archived:
            return refusal(403, "InvalidObjectState")
        return (200, self.objects[key][0]) if key in self.objects else refusal(404, "NoSuchKey")

    def assume_role(self, form: dict[str, str]) -> Answer:
        if answer := self.fault("POST", ""):
            return answer
        wanted = "AssumeRoleWithWebIdentity", "arn:role/backup", self.pod_token
        if (form["Action"], form["RoleArn"], form["WebIdentityToken"]) != wanted:
            return refusal(400, "InvalidIdentityToken")
        self.issued_count += 1
        self.session_token = f"secret-of-session/{self.issued_count}"
        key = {"AccessKeyId": "anna", "SecretAccessKey": SECRET, "SessionToken": self.session_token}
        fields = "".join(f"<{name}>{value}</{name}>" for name, value in key.items())
        return 200, f"<Result><Credentials>{fields}</Credentials></Result>".encode()

    def listing(self, query: dict[str, str]) -> str:
        prefix, after = query.get("prefix", ""), query.get("continuation-token", "").lstrip("+")
        rows = {}
        for key, (content, time) in list(self.objects.items()):
            if not key.startswith(prefix):
                continue
            folder, slash, _ = key.removeprefix(prefix).partition("/")
            if slash and "delimiter" in query:
                name = f"{prefix}{folder}/"
                rows[name] = f"<CommonPrefixes><Prefix>{name}</Prefix></CommonPrefixes>"
            else:
                facts = f"<LastModified>{time}</LastModified><Size>{len(content)}</Size>"
                if key in self.archived:
                    facts += "<StorageClass>GLACIER</StorageClass>"
                rows[key] = f"<Contents><Key>{key}</Key>{facts}</Contents>"
        names = sorted(name for name in rows if name > after)
        page = "".join(rows[name] for name in names[:PAGE_KEYS])
        if len(names) > PAGE_KEYS:
            # Real tokens have characters that need an escape, too.
            token = f"<NextContinuationToken>+{names[PAGE_KEYS - 1]}</NextContinuationToken>"
            page += f"<IsTruncated>true</IsTruncated>{token}"
        return f'<ListBucketResult xmlns="s3"><Prefix>{prefix}</Prefix>{page}</ListBucketResult>'
