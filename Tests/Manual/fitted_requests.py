"""Schemathesis loads this. It puts real ids into most requests, so that they can succeed.

After a call that changes something, the next one gets a new scene.
"""

import functools
import json
import pathlib
import re
import secrets
from typing import Any

import schemathesis
from description import Json
from manual import PASSWORD
from harness.nodes import client_id
from scene import Caller, Scene, headers_of, one_time_code

call = Caller(**json.loads(pathlib.Path("access.json").read_text()))
# After these, Anna's token, password or request is gone.
USING_UP = """deleteUser logOut removeDevice changePassword acceptFriend declineFriend removeFriend
    revokeInvite endPolling removeMember resetPassword removePassword endLogIn confirmEmail
    enableSecondFactor unlinkIdentity""".split()
SCENES_MAXIMUM = 2


@functools.cache
def reset_code(scene: Scene) -> str:
    return call.reset_code(scene.anna)


@functools.cache
def prepared(name: str, scene: Scene) -> str:
    """Does what must come before the call, and returns the value that the call needs."""
    step = {
        "endLogIn": call.other_log_in,
        "requestConfirmation": call.confirmation_code,
        "confirmEmail": call.confirmation_code,
        "enableSecondFactor": call.begin_factor,
        "removePassword": call.link_identity,
        "unlinkIdentity": call.link_identity,
    }[name]
    return step(scene.anna)


class Fitter:
    """The requests of one call."""

    def __init__(self, name: str, scene: Scene) -> None:
        self.name = name
        self.scene = scene
        self.scenes_count = 1
        self.requests_count = 0

    def real_values(self) -> Json:
        scene, anna, ben = self.scene, self.scene.anna, self.scene.ben["user"]
        values = {"chat": scene.group, "user": ben, "from": ben, "members": [ben]}
        values |= {"device": anna["device"], "session": scene.session, "invite": scene.invite}
        values |= {"attachment": scene.file, "key": "draft", "refresh": anna["refresh"]}
        values |= {"seq": scene.seq, "reply_to": scene.seq, "client_id": client_id()}
        values |= {"password": PASSWORD, "old": PASSWORD, "new": "battery staple"}
        values |= {"packages": ["AAEF"], "last_resort": "AAEG", "users": [ben]}
        values |= {"thread": scene.seq, "sealed": "AAEC"}
        match self.name:
            case "acceptFriend" | "declineFriend" | "requestFriend" | "declineSender":
                values["user"] = scene.cleo["user"]
            case "acceptChat" | "declineChat":
                values["chat"] = scene.request
            case "importEntries":
                values["chat"] = scene.imported
            case "createUser":
                values["name"] = f"u{secrets.token_hex(8)}"
            case "logIn" | "findUsers" | "requestResetCode":
                values["name"] = anna["name"]
            case "resetPassword":
                values |= {"name": anna["name"], "code": reset_code(scene)}
            case "endLogIn" | "unlinkIdentity":
                values["in path"] = prepared(self.name, scene)
            case "requestConfirmation" | "confirmEmail" | "removePassword":
                values["code"] = prepared(self.name, scene)
            case "enableSecondFactor":
                values["otp"] = one_time_code(prepared(self.name, scene))
            case "searchMessages":
                values["q"] = "ferry"
        return values

    def fit(self, case: schemathesis.Case) -> None:
        """Every fourth request keeps its invented ids."""
        self.requests_count += 1
        headers = dict(case.headers or {})
        if self.requests_count % 4:
            values = self.real_values()
            names = case.path_parameters or {}
            case.path_parameters = {name: values.get("in path") or values[name] for name in names}
            case.query, case.body = fitted(case.query, values), fitted(case.body, values)
            if "On-Behalf-Of" in headers:
                headers["On-Behalf-Of"] = self.scene.anna["user"]
        if self.name in ("linkIdentity", "unlinkIdentity"):
            # The cluster has no issuer, so only a key can link an identity, and unlink it again.
            headers.setdefault("On-Behalf-Of", self.scene.anna["user"])
        is_key = "On-Behalf-Of" in headers or self.name in ("importEntries", "createUser")
        case.headers = headers | headers_of(call.key if is_key else self.scene.anna)
        if self.name == "receiveFrames":
            query = dict(case.query or {})
            # Any valid value would make the call wait.
            if re.match(r"\W*(\d|$)", str(query.get("wait_ms", ""))):
                case.query = query | {"wait_ms": 1}

    def note_success(self) -> None:
        if self.name in USING_UP and self.scenes_count < SCENES_MAXIMUM:
            self.scene = Scene(call)
            self.scenes_count += 1


def fitted(value: Any, values: Json) -> Any:
    """A member of the wrong type stays wrong."""
    if isinstance(value, list):
        return [fitted(element, values) for element in value]
    if not isinstance(value, dict):
        return value
    real = {name: new for name, new in values.items() if type(value.get(name)) is type(new)}
    return {name: fitted(inner, values) for name, inner in value.items()} | real


# Only that of the present call.
fitters: dict[str, Fitter] = {}


@schemathesis.hook
def before_call(context: Any, case: schemathesis.Case, kwargs: Json) -> None:
    route = case.operation.label
    if route not in fitters:
        unchanged = [each.scene for last, each in fitters.items() if last.startswith("GET")]
        scene = unchanged[0] if unchanged else Scene(call)
        fitters.clear()
        fitters[route] = Fitter(call.description.operations[route]["operationId"], scene)
    fitters[route].fit(case)


@schemathesis.hook
def after_call(context: Any, case: schemathesis.Case, response: schemathesis.Response) -> None:
    route, status = case.operation.label, response.status_code
    with open("answers", "a") as file:
        code = response.json()["code"] if status >= 400 else ""
        file.write(json.dumps([route, status, code]) + "\n")
    if status < 300:
        fitters[route].note_success()
