"""/openapi.json agrees with the sources, the manual and a node's answers."""

import json
import re
import unittest
from collections import defaultdict
from collections.abc import Iterator
from itertools import combinations
from urllib.request import urlopen

from description import CAN_VALIDATE, json_schema, name_of
from manual import PAGES, ROOT, url
from probing import ProbingCaller
from scene import EVENTS, AppCluster
from tour import Tour

needs_validator = unittest.skipUnless(CAN_VALIDATE, "needs jsonschema: run scripts/test packages")
# Where a codec writes or reads a member.
MEMBER = re.compile(r'\b(?:members?|key|fields\.\w+)\(\s*"(\w+)"')
# Members that a codec reads only to refuse them.
REFUSED = {"ConversationRequest": {"expire_s"}, "GroupEditRequest": {"sealed"}}
# These tell which kind of log-in a body is.
REFUSED["AssertionRequest"] = {"issuer", "name"}
# Nested types whose last name is that of another schema.
RENAMED = {"SessionsAnswer.LogIn": "ListedLogIn"}
# What the generators of `scripts/test openapi` read rightly or safely ignore. Try new ones there.
KEYWORDS = set(
    """$ref type format const enum pattern minLength maxLength minimum maximum items maxItems
    properties required additionalProperties description""".split()
)
KEYWORDS_OF_NAMED = {"oneOf", "discriminator", "propertyNames", "x-forms"}
# The manual's command for Kotlin maps each of these.
UNIONS = {"UserChange", "ClientFrame", "ServerFrame", "FrameID", "HookEvent"}


def declarations(folder: str) -> Iterator[tuple[str, str]]:
    """The name and the source of each type and extension at the top level."""
    for file in sorted((ROOT / "Sources" / folder).rglob("*.swift")):
        pattern = r"(?ms)^(?:\w+ )?(?:struct|enum|extension) ([\w.]+)([^\n]*[^}\n]\n.*?)^}"
        yield from re.findall(pattern, file.read_text())


def unnamed_schemas(value):
    """Those anywhere below a part of the description."""
    if isinstance(value, list):
        for element in value:
            yield from unnamed_schemas(element)
    elif isinstance(value, dict):
        inner = [value[key] for key in ("schema", "items") if key in value]
        inner += [*value.get("properties", {}).values(), *value.get("oneOf", [])]
        yield from inner
        yield from unnamed_schemas(inner or list(value.values()))


def words(schema):
    return {schema["const"]} if "const" in schema else set(schema.get("enum", []))


def differ_in_a_value(first, second):
    """By their type, or by the words that a required member may have."""
    shared = set(first.get("required", [])) & set(second.get("required", []))
    pairs = [(words(first["properties"][key]), words(second["properties"][key])) for key in shared]
    return first["type"] != second["type"] or any(a and b and not a & b for a, b in pairs)


class OpenAPI(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = cls.enterClassContext(AppCluster(1))
        cls.call = ProbingCaller(**cls.cluster.open())
        cls.description = cls.call.description

    def parts(self, keyword):
        """For each served schema with this keyword: itself, and its parts by their names."""
        schemas = self.description.served["components"]["schemas"]
        for schema in schemas.values():
            if keyword in schema:
                names = [name_of(one) if "$ref" in one else one["type"] for one in schema[keyword]]
                yield schema, {name: schemas.get(name, {"type": name}) for name in names}

    def test_it_uses_only_what_generators_read(self) -> None:
        served = self.description.served
        named, unnamed = served["components"]["schemas"], list(unnamed_schemas(served))
        self.assertGreater(len(unnamed), 1000)
        self.assertLessEqual(set().union(*unnamed), KEYWORDS)
        self.assertLessEqual(set().union(*named.values()), KEYWORDS | KEYWORDS_OF_NAMED)
        self.assertEqual({name for name, schema in named.items() if "oneOf" in schema}, UNIONS)
        mapped = re.findall(r"(\w+)=\$any", (PAGES / "openapi.md").read_text())
        self.assertEqual(set(mapped), UNIONS)

    def test_no_value_fits_two_parts_of_a_one_of(self) -> None:
        for _, parts in self.parts("oneOf"):
            for first, second in combinations(sorted(parts), 2):
                early, late = parts[first], parts[second]
                if differ_in_a_value(early, late):
                    continue
                # OpenAPI Generator takes the first part in the alphabet that misses no member.
                marks = set(early["required"]) - late["properties"].keys()
                excluded = late.get("propertyNames", {}).get("not", {}).get("enum", [])
                self.assertTrue(marks & set(excluded), f"{first} takes values of {second}")

    def test_discriminators_name_each_part(self) -> None:
        found = []
        for schema, parts in self.parts("oneOf"):
            if discriminator := schema.get("discriminator"):
                member = discriminator["propertyName"]
                found.append(member)
                wanted = {
                    word: f"#/components/schemas/{name}"
                    for name, part in parts.items()
                    for word in words(part["properties"][member])
                }
                self.assertEqual(discriminator["mapping"], wanted)
        self.assertEqual(sorted(found), ["kind", "op", "op"])

    def test_a_merged_object_takes_each_of_its_forms(self) -> None:
        merged = list(self.parts("x-forms"))
        self.assertGreater(len(merged), 7)
        for schema, forms in merged:
            required = set.intersection(*(set(form["required"]) for form in forms.values()))
            self.assertEqual(set(schema["required"]), required, list(forms))
            for name, form in forms.items():
                for key, member in form["properties"].items():
                    wide = schema["properties"][key]
                    is_taken = wide == member or set() < words(member) <= words(wide)
                    self.assertTrue(is_taken, f"{name}.{key}")

    def test_schemas_have_the_members_of_their_codecs(self) -> None:
        schemas, coded = self.description.schemas, defaultdict(set)
        for name, source in declarations("API/ChatWire"):
            coded[RENAMED.get(name, name.split(".")[-1])].update(MEMBER.findall(source))
        self.assertGreater(len(coded.keys() & schemas.keys()), 60)
        for name in coded.keys() & schemas.keys():
            described = self.description.members(schemas[name], depth=1)
            self.assertEqual(coded[name] - described, REFUSED.get(name, set()), name)
        operations = declarations("Edge/ClientOperations")
        reports = [one for one in operations if one[0] == "ReportedEntry"]
        senders = [*declarations("Edge/Hooks"), *declarations("Edge/Gateway/Notices"), *reports]
        hooks = "".join(source for _, source in senders)
        self.assertEqual(
            set(MEMBER.findall(hooks)).union(*coded.values(), {"events"}),
            set().union(*map(self.description.members, schemas.values())),
        )

    def test_contracts_have_what_their_operations_read_and_answer(self) -> None:
        found = set()
        for name, source in declarations("Edge/ClientOperations"):
            if not re.match(r": Operation\b", source):
                continue
            with self.subTest(name):
                operation = self.description.operation(re.search(r'"(\w+ /v1/.*?)"', source)[1])
                found.add(operation["operationId"])
                self.assertIn(f'"{operation["operationId"]}"', source)
                read = set(re.findall(r'query\.\w+\((?:of: )?"(\w+)"', source))
                read |= {"Idempotency-Key"} if "request.idempotencyKey" in source else set()
                self.assertLessEqual(read, {each["name"] for each in operation["parameters"]})
                statuses = set(re.findall(r"status: (\d+)", source))
                self.assertLessEqual(statuses, operation["responses"].keys())
                self.assertTrue("request.body(" not in source or "requestBody" in operation)
        self.assertEqual(len(found), len(self.description.operations))

    def test_each_call_quotes_the_manual_with_links_that_work(self) -> None:
        texts = [operation["description"] for operation in self.description.operations.values()]
        self.assertEqual([text for text in texts if "```\n> " not in text], [])
        links = set(re.findall(r"\]\((?!http)([^)#]*)#?(.*?)\)", "".join(texts)))
        self.assertGreater(len(links), 10)
        for path, fragment in links:
            with urlopen(f"{url(self.cluster)}/{path}", timeout=60) as page:
                self.assertIn(fragment, ["", *re.findall(r'id="(.*?)"', page.read().decode())])

    @needs_validator
    def test_the_examples_of_the_manual_fit(self) -> None:
        pages = [PAGES / f"{name}.md" for name in ["protocol", "calls", "errors"]]
        text = "".join(page.read_text() for page in pages).replace("\n  ", "")
        examples = re.findall(r"(?m)^([<>]) (\d+|\w+ /\S+|) ?({.*})?", text)
        self.assertGreater(len(examples), 150)
        line = ""
        for direction, start, body in examples:
            line = start if "/" in start else line
            if not body or ", ..." in body:
                continue
            if not start:
                name = "ClientFrame" if direction == ">" else "ServerFrame"
                schema = self.description.schemas[name]
            elif direction == ">":
                schema = json_schema(self.description.operation(line)["requestBody"])
            else:
                schema = json_schema(self.description.response(line, int(start)))
            self.description.check(json.loads(body), schema, body)

    @needs_validator
    def test_a_node_gives_each_described_answer_and_no_other(self) -> None:
        Tour(self.call).run()
        described = {
            (operation["operationId"], int(status))
            for operation in self.description.operations.values()
            for status, response in operation["responses"].items()
            if "$ref" not in response
        }
        self.assertEqual(described - self.call.answered, set(), "tour.py lacks these answers")
        for kind in EVENTS:
            self.call.await_event(kind=kind)
        self.call.check_hook_requests()
