"""Stand-ins for Web Push, FCM and APNs. They check each request by the services' documents.

`push_delivery` has what follows for the device: messages that are replaced, dropped or late.
"""

import base64
import collections
import contextlib
import dataclasses
import json
import os
import re
import time
import urllib.parse
import uuid

from .push_delivery import APPLE, GOOGLE, UNLIMITED, Message, Recipient

# The import of push_server makes the installed packages visible.
from .push_server import FLOOD, HANG, HANG_UP, Answer, Server, make_authority, redirect

import http_ece
import jwt
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa

PAYLOAD_BYTES_MAXIMUM = 4096
# What Mozilla promises for Firefox on Android.
BRIDGED_BYTES_MAXIMUM = 2744
# Of Chrome's stable channel, and of all others. Only names in subscriptions: no request goes there.
GOOGLE_HOSTS = ["fcm.googleapis.com", "jmt17.google.com"]


def encode(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def decode(text):
    return base64.urlsafe_b64decode(text + "=" * (-len(text) % 4))


def pem(key):
    form = serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8
    return key.private_bytes(*form, serialization.NoEncryption()).decode()


class Violation(Exception):
    """Has the name of the service's error, and the rule that the request breaks."""


def require(condition, error, rule):
    if not condition:
        raise Violation(error, rule)


@contextlib.contextmanager
def refusing(error):
    """Turns a library's refusal into the service's."""
    try:
        yield
    except (jwt.PyJWTError, http_ece.ECEException, ValueError) as failure:
        raise Violation(error, repr(failure)) from failure


def parse(data, error):
    """A JSON object in UTF-8 without repeated names, and without half a surrogate pair."""

    def unique(pairs):
        require(len(dict(pairs)) == len(pairs), error, "a name is repeated in the JSON")
        return dict(pairs)

    with refusing(error):
        value = json.loads(data.decode(), object_pairs_hook=unique)
        json.dumps(value, ensure_ascii=False).encode()
    require(isinstance(value, dict), error, "the body is not a JSON object")
    return value


def check_shape(value, shape, error, path="body"):
    """A shape is a type, a pattern for a string, or the shapes of the members that may be there."""
    if isinstance(shape, dict):
        require(isinstance(value, dict), error, f"{path} is not an object")
        for name, member in value.items():
            require(name in shape, error, f"{path}.{name} is unknown")
            check_shape(member, shape[name], error, f"{path}.{name}")
    elif isinstance(shape, str):
        is_right = isinstance(value, str) and re.fullmatch(shape, value)
        require(is_right, error, f"{path} is not like {shape}")
    else:
        require(type(value) is shape, error, f"{path} is not of type {shape.__name__}")


@dataclasses.dataclass
class Arrival:
    """A request that has passed all checks."""

    token: str
    credential: str
    payload: dict
    headers: dict
    # What goes on to the device.
    message: Message | None = None
    time: float = dataclasses.field(default_factory=time.monotonic)
    is_accepted: bool = False


class Service(Server):
    """A subclass has `name`, `errors`, `check(request)` and `accept(arrival)`."""

    # For tokens that have no entry in `recipients` yet.
    rules = UNLIMITED
    # The name of the error for a device that has had too many messages.
    over_quota = None

    def __init__(self, tls=None):
        super().__init__(tls)
        self.recipients = {}
        self.arrivals = []
        self.planned = collections.defaultdict(collections.deque)
        # If set, the answer to all requests without a planned one.
        self.standing = None
        self.is_verbose = False

    def plan(self, answer, token=None):
        """Gives this answer, or the error of this name, once: for the token, or else for any."""
        self.planned[token].append(answer)

    def of(self, token):
        return [arrival for arrival in self.arrivals if arrival.token == token]

    def recipient(self, token):
        return self.recipients.setdefault(token, Recipient(self.rules))

    def answer(self, request):
        if self.is_verbose and request.path == "/next":
            return self.plan_by_hand(request.body.decode())
        try:
            arrival = self.check(request)
        except Violation as violation:
            error, rule = violation.args
            self.violations.append(f"{self.name}: {error}: {rule}")
            self.show("VIOLATION", error, rule)
            return self.errors[error]
        planned = self.planned[arrival.token] or self.planned[None]
        answer = planned.popleft() if planned else self.standing
        if answer is None and arrival.message:
            answer = self.pass_on(arrival)
        arrival.is_accepted = answer is None
        self.show(answer or "accepted", json.dumps(arrival.payload))
        reply = self.accept(arrival) if answer is None else self.refuse(arrival, answer)
        self.arrivals.append(arrival)
        return reply

    def pass_on(self, arrival):
        """Returns the name of an error if the message cannot go to its device."""
        recipient = self.recipient(arrival.token)
        if recipient.is_over_quota():
            return self.over_quota
        recipient.accept(arrival.message)
        return None

    def refuse(self, arrival, answer):
        return self.errors.get(answer, answer) if isinstance(answer, str) else answer

    def plan_by_hand(self, name):
        names = [*self.errors, HANG, FLOOD, HANG_UP, "redirect"]
        if name not in names:
            return Answer(400, names)
        self.plan(redirect(f"{self.url}/moved") if name == "redirect" else name)
        return Answer(200)

    def show(self, *words):
        if self.is_verbose:
            print(self.name, *words, flush=True)


def apple_errors(names_by_status):
    return {
        name: Answer(status, {"reason": name})
        for status, names in names_by_status.items()
        for name in names.split()
    }


class WebPush(Service):
    """RFC 8030, RFC 8291 and RFC 8292, with Apple's stricter rules and names of errors.

    A subscription at one of Google's hosts follows Google's limits, and all others Mozilla's size.
    """

    name = "webpush"
    errors = apple_errors({
        400: "BadTtl BadUrgency BadWebPushRequest BadWebPushTopic VapidPkHashMismatch",
        403: "BadAuthorizationHeader BadJwtToken BadVapidPublicKey",
        404: "BadPath",
        405: "MethodNotAllowed",
        410: "Unregistered",
        413: "PayloadTooLarge",
        429: "TooManyRequests",
        500: "InternalServerError",
        503: "ServiceUnavailable Shutdown",
    }) | {"Unauthorized": Answer(401, headers={"www-authenticate": "vapid"})}
    contact = "mailto:ops@example.org"
    over_quota = "TooManyRequests"

    def __init__(self, tls=None, origin="https://push.example.test"):
        super().__init__(tls)
        # Without an origin, subscriptions name this server's own address.
        self.origin = origin or self.url
        # The `applicationServerKey` of the subscriptions. If unset, the first request decides.
        self.server_key = None
        self.subscriptions, self.used = {}, set()
        self.last_body = self.unanswered_body = None

    def settings(self):
        return {"contact": self.contact, "url": self.url}

    def new_token(self, path_bytes=40, host=None):
        key, secret = ec.generate_private_key(ec.SECP256R1()), os.urandom(16)
        form = serialization.Encoding.X962, serialization.PublicFormat.UncompressedPoint
        keys = {"p256dh": encode(key.public_key().public_bytes(*form)), "auth": encode(secret)}
        # Microsoft's addresses have a query with escapes.
        path = f"/w/a:b?token=%2b{encode(os.urandom(path_bytes))[:path_bytes]}%3d"
        origin = f"https://{host}" if host else self.origin
        token = json.dumps({"endpoint": origin + path, "expirationTime": None, "keys": keys})
        self.subscriptions[path] = token, key, secret, origin
        self.recipients[token] = Recipient(GOOGLE if host in GOOGLE_HOSTS else UNLIMITED)
        return token

    def check(self, request):
        headers = request.headers
        require(request.method == "POST", "MethodNotAllowed", "the method is not POST")
        require(request.path in self.subscriptions, "BadPath", f"{request.path} is unknown")
        require(len(headers) == len(request.fields), "BadWebPushRequest", "a header is repeated")
        require(re.fullmatch("[1-9][0-9]*", headers.get("ttl", "")), "BadTtl", "TTL is not above 0")
        urgencies = ["very-low", "low", "normal", "high"]
        require(headers.get("urgency", "normal") in urgencies, "BadUrgency", "unknown urgency")
        if (topic := headers.get("topic")) is not None:
            is_right = re.fullmatch("[A-Za-z0-9_-]{1,32}", topic) and len(topic) % 4 != 1
            require(is_right, "BadWebPushTopic", f"{topic} is not base64url of up to 32 letters")
        token, key, secret, origin = self.subscriptions[request.path]
        credential = self.check_vapid(request, origin)
        size, is_google = len(request.body), self.recipient(token).rules is GOOGLE
        limit = PAYLOAD_BYTES_MAXIMUM if is_google else BRIDGED_BYTES_MAXIMUM
        require(size <= limit, "PayloadTooLarge", f"{size} bytes")
        payload = self.decrypt(request, key, secret)
        message = Message(payload, topic, int(headers["ttl"]))
        return Arrival(token, credential, payload, headers, message)

    def check_vapid(self, request, origin):
        scheme, _, rest = request.headers.get("authorization", "").partition(" ")
        parts = dict(part.strip().partition("=")[::2] for part in rest.split(","))
        is_right = scheme.lower() == "vapid" and parts.keys() == {"t", "k"}
        require(is_right, "BadAuthorizationHeader", "it is not `vapid t=..., k=...`")
        require(re.fullmatch(r"B[\w-]{86}", parts["k"]), "BadVapidPublicKey", "k has a wrong form")
        self.server_key = self.server_key or parts["k"]
        require(parts["k"] == self.server_key, "VapidPkHashMismatch", "k is another key")
        with refusing("BadJwtToken"):
            key = ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), decode(parts["k"]))
            options = {"require": ["exp", "sub"], "strict_aud": True}
            claims = jwt.decode(
                parts["t"], key, ["ES256"], options, audience=origin, subject=self.contact
            )
        check_shape(claims["exp"], int, "BadJwtToken", "exp")
        require(claims["exp"] <= time.time() + 86400, "BadJwtToken", "it lasts more than a day")
        return parts["t"]

    def decrypt(self, request, key, secret):
        body, error = request.body, "BadWebPushRequest"
        require(request.headers.get("content-encoding") == "aes128gcm", error, "wrong encoding")
        salt, record_bytes, sender_key = body[:16], int.from_bytes(body[16:20]), body[21:86]
        require(body[20:22] == b"\x41\x04", error, "keyid is not an uncompressed point")
        require(record_bytes > len(body) - 86, error, "rs is not greater than the only record")
        require(encode(sender_key) != self.server_key, error, "the VAPID key encrypts too")
        # libcurl may send the same bytes again if a kept connection closes without an answer.
        if body != self.unanswered_body:
            require(not self.used & {salt, sender_key}, error, "a salt or a key is used again")
        self.last_body, self.unanswered_body = body, None
        self.used |= {salt, sender_key}
        with refusing(error):
            return parse(http_ece.decrypt(body, private_key=key, auth_secret=secret), error)

    def refuse(self, arrival, answer):
        if answer == HANG_UP:
            self.unanswered_body = self.last_body
        return super().refuse(arrival, answer)

    def accept(self, arrival):
        return Answer(201, headers={"location": f"{self.origin}/message/{uuid.uuid4()}"})


class GoogleAccounts(Service):
    """Gives access tokens for the assertions of one service account (RFC 7523)."""

    name = "oauth"
    errors = {
        name: Answer(status, {"error": name, "error_description": "The request is refused."})
        for name, status in [
            ("invalid_request", 400), ("invalid_grant", 400), ("invalid_scope", 400),
            ("unsupported_grant_type", 400), ("disabled_client", 401), ("access_denied", 403),
            ("internal_failure", 500),
        ]
    }
    project, key_id = "example-chat", "0123456789abcdef0123456789abcdef01234567"
    email = f"sender@{project}.iam.example.test"
    # Only names in the assertion. No request goes there.
    audience = "https://oauth2.googleapis.com/token"
    scopes = {
        f"https://www.googleapis.com/auth/{name}"
        for name in ["firebase.messaging", "cloud-platform"]
    }

    def __init__(self, tls=None):
        super().__init__(tls)
        self.key = rsa.generate_private_key(65537, 2048)
        self.lifetime_seconds = 3599
        # When each access token expires.
        self.expiries = {}

    def secret(self):
        account = {
            "type": "service_account", "project_id": self.project, "private_key_id": self.key_id,
            "private_key": pem(self.key), "client_email": self.email, "client_id": "1234567890",
            "token_uri": f"{self.url}/token", "universe_domain": "example.test",
        }
        return json.dumps(account, indent=2) + "\n"

    def check(self, request):
        require((request.method, request.path) == ("POST", "/token"), "invalid_request", "no path")
        kind = request.headers.get("content-type", "").split(";")[0]
        require(kind == "application/x-www-form-urlencoded", "invalid_request", "it is not a form")
        with refusing("invalid_request"):
            form = dict(urllib.parse.parse_qsl(request.body.decode(), strict_parsing=True))
        is_bearer = form.get("grant_type") == "urn:ietf:params:oauth:grant-type:jwt-bearer"
        require(is_bearer, "unsupported_grant_type", "the grant is not jwt-bearer")
        assertion = form.get("assertion", "")
        with refusing("invalid_grant"):
            claims = jwt.decode(
                assertion, self.key.public_key(), ["RS256"], {"require": ["iat", "exp", "scope"]},
                audience=[self.audience, f"{self.url}/token"], issuer=self.email,
            )
        header = jwt.get_unverified_header(assertion)
        check_shape(header, {"alg": str, "typ": "JWT", "kid": self.key_id}, "invalid_grant")
        require(claims["exp"] - claims["iat"] <= 3600, "invalid_grant", "it lasts over an hour")
        require(self.scopes & set(claims["scope"].split()), "invalid_scope", "it is not for FCM")
        return Arrival(self.email, assertion, claims, request.headers)

    def accept(self, arrival):
        # Google's access tokens have up to 2,048 bytes.
        token = f"ya29.{encode(os.urandom(1532))}"
        self.expiries[token] = time.monotonic() + self.lifetime_seconds
        body = {"access_token": token, "expires_in": self.lifetime_seconds, "token_type": "Bearer"}
        return Answer(200, body)


def google_error(status, kind, code=None):
    error = {"code": status, "message": "The request has failed.", "status": kind}
    detail = {"@type": "type.googleapis.com/google.firebase.fcm.v1.FcmError", "errorCode": code}
    return Answer(status, {"error": error | ({"details": [detail]} if code else {})})


APS = {
    "alert": {
        "title": str, "subtitle": str, "body": str, "loc-key": str, "loc-args": list,
        "title-loc-key": str, "title-loc-args": list,
    },
    "badge": int, "sound": str, "thread-id": str, "category": str, "content-available": int,
    "mutable-content": int, "interruption-level": "passive|active|time-sensitive|critical",
}


def check_aps(headers, payload, error=None):
    """Apple's rules for a notification, also for one that FCM passes on."""
    aps, priority = payload.get("aps"), headers.get("apns-priority", "10")
    check_shape(aps, APS, error or "PayloadEmpty", "aps")
    is_shown = bool(aps.keys() & {"alert", "badge", "sound"})
    is_background = aps.get("content-available") == 1 and not is_shown
    kind = "background" if is_background else "alert"
    for condition, name, rule in [
        (is_shown or is_background, "PayloadEmpty", "aps asks for nothing"),
        (headers.get("apns-push-type", kind) == kind, "InvalidPushType", f"the type is {kind}"),
        (priority in ["1", "5", "10"], "BadPriority", "unknown priority"),
        (priority == "5" or is_shown, "BadPriority", "a background push has priority 5"),
        (len(headers.get("apns-collapse-id", "").encode()) <= 64, "BadCollapseId", "too long"),
        (headers.get("apns-expiration", "0").isdigit(), "BadExpirationDate", "not a number"),
    ]:
        require(condition, error or name, rule)
    expiry = int(headers.get("apns-expiration", "0"))
    is_right = expiry == 0 or time.time() < expiry < 2**32
    require(is_right, error or "BadExpirationDate", "it is not a future time in seconds")


class FCM(Service):
    """Firebase Cloud Messaging, HTTP v1."""

    name = "fcm"
    rules, over_quota = GOOGLE, "QUOTA_EXCEEDED"
    errors = {
        "INVALID_ARGUMENT": google_error(400, "INVALID_ARGUMENT", "INVALID_ARGUMENT"),
        "UNAUTHENTICATED": google_error(401, "UNAUTHENTICATED"),
        "THIRD_PARTY_AUTH_ERROR": google_error(401, "UNAUTHENTICATED", "THIRD_PARTY_AUTH_ERROR"),
        "PERMISSION_DENIED": google_error(403, "PERMISSION_DENIED"),
        "SENDER_ID_MISMATCH": google_error(403, "PERMISSION_DENIED", "SENDER_ID_MISMATCH"),
        "NOT_FOUND": google_error(404, "NOT_FOUND"),
        "UNREGISTERED": google_error(404, "NOT_FOUND", "UNREGISTERED"),
        "QUOTA_EXCEEDED": google_error(429, "RESOURCE_EXHAUSTED", "QUOTA_EXCEEDED"),
        "INTERNAL": google_error(500, "INTERNAL", "INTERNAL"),
        "UNSPECIFIED_ERROR": google_error(500, "UNKNOWN", "UNSPECIFIED_ERROR"),
        "BAD_GATEWAY": Answer(502, b"<!DOCTYPE html><title>Error 502</title>"),
        "UNAVAILABLE": google_error(503, "UNAVAILABLE", "UNAVAILABLE"),
    }
    android = {
        "collapse_key": str, "priority": "(?i)normal|high", "ttl": r"[0-9]+(\.[0-9]{1,9})?s",
        "notification": {
            "title": str, "body": str, "tag": str, "sound": str, "default_sound": bool,
            "channel_id": str, "click_action": str, "notification_count": int, "event_time": str,
            "body_loc_key": str, "body_loc_args": list,
        },
    }
    message = {
        "token": str, "fid": r"[c-f][\w-]{10}([\w-]{11})?", "data": dict,
        "notification": {"title": str, "body": str},
        "android": android, "apns": {"headers": dict, "payload": dict},
    }

    def __init__(self, accounts, tls=None):
        super().__init__(tls)
        self.accounts = accounts

    def settings(self):
        return {"url": self.url}

    def new_token(self):
        return f"{encode(os.urandom(16))}:APA91b{encode(os.urandom(100))}"

    def new_installation_id(self):
        return f"c{encode(os.urandom(16))[:21]}"

    def check(self, request):
        error, headers = "INVALID_ARGUMENT", request.headers
        path = f"/v1/projects/{self.accounts.project}/messages:send"
        require((request.method, request.path) == ("POST", path), "NOT_FOUND", request.path)
        scheme, _, credential = headers.get("authorization", "").partition(" ")
        is_valid = time.monotonic() < self.accounts.expiries.get(credential, 0)
        require(scheme == "Bearer" and is_valid, "UNAUTHENTICATED", "no valid access token")
        require(headers.get("content-type", "").startswith("application/json"), error, "not JSON")
        body = parse(request.body, error)
        check_shape(body, {"message": self.message, "validate_only": bool}, error)
        message = body.get("message", {})
        targets = [message[name] for name in ["token", "fid"] if message.get(name)]
        require(len(targets) == 1, error, "it has no recipient, or two")
        # Stricter than FCM is today, so that a node works after Google's transition too.
        is_deprecated = re.fullmatch(self.message["fid"], message.get("token", ""))
        require(not is_deprecated, error, "`token` takes an installation id only for a transition")
        self.check_content(message)
        return Arrival(targets[0], credential, message, headers, self.for_android(message))

    @staticmethod
    def for_android(message):
        """All messages with `notification` have one collapse key, whatever their `tag` is."""
        android = message.get("android", {})
        is_shown = "notification" in message or "notification" in android
        key = "the app's package" if is_shown else android.get("collapse_key")
        return Message(message.get("data", {}), key, float(android.get("ttl", "2419200s")[:-1]))

    @staticmethod
    def check_content(message):
        error, android = "INVALID_ARGUMENT", message.get("android", {})
        for key, value in message.get("data", {}).items():
            is_reserved = key in ["from", "message_type"] or key.startswith(("google", "gcm"))
            require(not is_reserved, error, f"the key {key} is reserved")
            check_shape(value, str, error, f"data.{key}")
        require(float(android.get("ttl", "0s")[:-1]) <= 2_419_200, error, "ttl is over 4 weeks")
        parts = message.get("data", {}) | message.get("notification", {})
        parts |= android.get("notification", {})
        size = sum(len(f"{key}{value}".encode()) for key, value in parts.items())
        require(size <= PAYLOAD_BYTES_MAXIMUM, error, f"keys and values have {size} bytes")
        if apple := message.get("apns"):
            for name, value in apple.get("headers", {}).items():
                check_shape(value, str, error, name)
            shown = {"alert": message["notification"]} if "notification" in message else {}
            aps = shown | apple.get("payload", {}).get("aps", {})
            check_aps(apple.get("headers", {}), {"aps": aps}, error)

    def accept(self, arrival):
        return Answer(200, {"name": f"projects/{self.accounts.project}/messages/{uuid.uuid4()}"})


class APNs(Service):
    """The Apple Push Notification service, with provider tokens."""

    name = "apns"
    errors = apple_errors({
        400: """BadCollapseId BadDeviceToken BadExpirationDate BadMessageId BadPriority BadTopic
            DeviceTokenNotForTopic DuplicateHeaders IdleTimeout InvalidPushType MissingDeviceToken
            MissingTopic PayloadEmpty TopicDisallowed""",
        403: """BadCertificate BadCertificateEnvironment ExpiredProviderToken Forbidden
            InvalidProviderToken MissingProviderToken UnrelatedKeyIdInToken
            BadEnvironmentKeyIdInToken""",
        404: "BadPath",
        405: "MethodNotAllowed",
        413: "PayloadTooLarge",
        429: "TooManyProviderTokenUpdates TooManyRequests",
        500: "InternalServerError",
        503: "ServiceUnavailable Shutdown",
    }) | {
        name: Answer(410, {"reason": name, "timestamp": 1_700_000_000_000})
        for name in ["ExpiredToken", "Unregistered"]
    }
    key_id, team, topic = "ABC123DEFG", "DEF123GHIJ", "org.example.chat"
    other_topic, sandbox_key_id = "org.example.chat.beta", "GHI123JKLM"
    first_streams = 1
    rules = APPLE

    def __init__(self, tls=None):
        super().__init__(tls)
        # A key serves one environment. Both have this address here, so the key tells them apart.
        self.environments = {self.key_id: "production", self.sandbox_key_id: "sandbox"}
        self.keys = {name: ec.generate_private_key(ec.SECP256R1()) for name in self.environments}
        # The environment and the bundle id of device tokens, unless they are the first ones.
        self.apps = {}
        # The provider tokens that were called expired.
        self.expired = set()

    def settings(self):
        names = {"keyID": self.key_id, "team": self.team, "topic": self.topic}
        others = {"otherTopics": [self.other_topic], "sandboxKeyID": self.sandbox_key_id}
        return names | others | {"url": self.url}

    def secret(self, key_id=key_id):
        return pem(self.keys[key_id])

    def new_token(self, environment="production", bundle_id=topic):
        token = os.urandom(32).hex()
        self.apps[token] = environment, bundle_id
        return token

    def check(self, request):
        headers, token = request.headers, request.path.removeprefix("/3/device/")
        require(request.is_http2, "BadPath", "APNs speaks only HTTP/2")
        require(request.method == "POST", "MethodNotAllowed", "the method is not POST")
        require(token != request.path, "BadPath", f"{request.path} is unknown")
        require(re.fullmatch("([0-9a-fA-F]{2})+", token), "BadDeviceToken", "not hexadecimal")
        require(len(headers) == len(request.fields), "DuplicateHeaders", "a header is repeated")
        credential = self.check_provider_token(request)
        require("apns-topic" in headers, "MissingTopic", "apns-topic is missing")
        is_ours = headers["apns-topic"] in [self.topic, self.other_topic]
        require(is_ours, "TopicDisallowed", "it is another team's")
        require("apns-push-type" in headers, "InvalidPushType", "apns-push-type is missing")
        if "apns-id" in headers:
            form = "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"
            check_shape(headers["apns-id"], form, "BadMessageId", "apns-id")
        size = len(request.body)
        require(size <= PAYLOAD_BYTES_MAXIMUM, "PayloadTooLarge", f"{size} bytes")
        payload = parse(request.body, "PayloadEmpty")
        check_aps(headers, payload)
        expiry = int(headers.get("apns-expiration", "0"))
        message = Message(payload, "the bundle id", max(0, expiry - time.time()))
        return Arrival(token, credential, payload, headers, message)

    def pass_on(self, arrival):
        environment, topic = self.apps.get(arrival.token, ("production", self.topic))
        if self.environments[jwt.get_unverified_header(arrival.credential)["kid"]] != environment:
            return "BadDeviceToken"
        if arrival.headers["apns-topic"] != topic:
            return "DeviceTokenNotForTopic"
        return super().pass_on(arrival)

    def check_provider_token(self, request):
        scheme, _, token = request.headers.get("authorization", "").partition(" ")
        require(scheme.lower() == "bearer" and token, "MissingProviderToken", "no bearer token")
        with refusing("InvalidProviderToken"):
            key_id = jwt.get_unverified_header(token).get("kid")
            require(key_id in self.keys, "InvalidProviderToken", "kid is no key's id")
            key, options = self.keys[key_id].public_key(), {"require": ["iat"]}
            claims = jwt.decode(token, key, ["ES256"], options, issuer=self.team)
        check_shape(claims["iat"], int, "InvalidProviderToken", "iat")
        require(time.time() - claims["iat"] < 3600, "ExpiredProviderToken", "over an hour old")
        last, issued = request.connection.get(key_id, (token, 0))
        may_change = last in self.expired or claims["iat"] - issued >= 20 * 60
        require(token == last or may_change, "TooManyProviderTokenUpdates", "new within 20 minutes")
        request.connection[key_id] = token, claims["iat"]
        return token

    def refuse(self, arrival, answer):
        if answer == "ExpiredProviderToken":
            self.expired.add(arrival.credential)
        return super().refuse(arrival, answer)

    def accept(self, arrival):
        return Answer(200, headers={"apns-id": arrival.headers.get("apns-id", uuid.uuid4())})


class Services(contextlib.ExitStack):
    """All stand-ins. Their authority is `push-ca.pem` in the folder."""

    def __init__(self, folder, is_plain=False):
        super().__init__()
        self.tls = None if is_plain else make_authority(folder)
        self.accounts = self.enter_context(GoogleAccounts(self.tls))
        self.webpush = self.enter_context(WebPush(self.tls))
        self.fcm = self.enter_context(FCM(self.accounts, self.tls))
        self.apns = self.enter_context(APNs(self.tls))
        self.providers = [self.webpush, self.fcm, self.apns]
        self.all = [*self.providers, self.accounts]

    def settings(self):
        """The section `push`."""
        sections = {service.name: service.settings() for service in self.providers}
        return sections | {"hostsAllowed": ["*.example.test", *GOOGLE_HOSTS]}

    def write_secrets(self, folder):
        secrets = {"push-fcm": self.accounts.secret(), "push-apns": self.apns.secret()}
        secrets["push-apns-sandbox"] = self.apns.secret(self.apns.sandbox_key_id)
        for name, secret in secrets.items():
            (folder / name).touch(0o600)
            (folder / name).write_text(secret)

    def violations(self):
        return [violation for service in self.all for violation in service.violations]
