"""Checks that a call reads each field of its description, and names every other field."""

from typing import Any

from description import Json, json_schema
from scene import Caller

# No field that has a type takes this value.
WRONG = [[0]]
# A wrong value of these is named in `ignored`, not refused, so they need tests of their own.
LENIENT = {
    "createUser": {"email_confirmed"},
    "editProfile": {"email_confirmed"},
    "removeDevice": {"password", "otp"},
}
# The fields that a call reads only beside another one.
COMPANIONS = {
    "createChat": {"time": "external"},
    "editProfile": {"password": "email", "otp": "email"},
    "postMessage": dict.fromkeys(["in_epoch", "group_info", "proposal"], "sealed")
    | {"threads": "seen"},
}


class ProbingCaller(Caller):
    """Tries a wrong value in each field before a change, and adds an unknown field to the change.

    The gateway takes the fields of a contract as read. Only a refusal proves that they are.
    """

    def __init__(self, address: str, key: str, posts: str) -> None:
        super().__init__(address, key, posts)
        self.probed: set[tuple[str, int, str]] = set()

    def send(self, user: Json, line: str, body: Any, headers: Json) -> tuple[Any, Any]:
        if line.startswith("GET") or "/v1/poll" in line or isinstance(body, bytes):
            return super().send(user, line, body, headers)
        body = body or {}
        for field in self.take_new_fields(line, body):
            response, answer = super().send(user, line, body | {field: WRONG}, headers)
            assert response.status == 400, f"{line} does not read {field}: {answer}"
        response, answer = super().send(user, line, body | {"surplus": 1}, headers)
        if response.status < 300:
            named = response.headers.get("Rookery-Ignored", "").split(", ")
            assert named == ["surplus"], f"{line} with {body} ignores {named}"
            assert response.status == 204 or answer["ignored"] == named, f"{line}: {answer}"
        return response, answer

    def take_new_fields(self, line: str, body: Json) -> list[str]:
        """Those of the body's form that no earlier call has probed."""
        description = self.description
        operation = description.operation(line)
        name, schema = operation["operationId"], json_schema(operation.get("requestBody", {}))
        if schema is None:
            return []
        forms = description.resolved(schema).get("anyOf", [schema])
        form = next(n for n, one in enumerate(forms) if not description.faults(body, one))
        skipped = {field for field, other in COMPANIONS.get(name, {}).items() if other not in body}
        # Another `op` selects another form.
        skipped |= LENIENT.get(name, set()) | {"op"}
        fields = [
            field
            for field, rule in description.resolved(forms[form])["properties"].items()
            if rule and field not in skipped and (name, form, field) not in self.probed
        ]
        self.probed |= {(name, form, field) for field in fields}
        return fields
