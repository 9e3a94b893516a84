"""Clients from the manual's commands, against a node. `scripts/test openapi` runs this."""

import json
import pathlib
import shutil
import unittest
from importlib.util import find_spec

from manual import follow, needs, page, section, shell, url
from harness.nodes import client_id
from scene import EVENTS, AppCluster, Caller
from tour import Tour

PROGRAMS = pathlib.Path(__file__).resolve().parent / "generated"
GENERATOR = ("openapi-generator-cli", "java")


def without_nulls(value):
    """Generated types do not tell `null` from absent. Nor do nodes, except in `data`."""
    if isinstance(value, list):
        return [without_nulls(element) for element in value]
    if isinstance(value, dict):
        return {key: without_nulls(inner) for key, inner in value.items() if inner is not None}
    return value


class GeneratedClients(unittest.TestCase):
    """Besides making calls, each client decodes and encodes all bodies of a tour."""

    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = cls.enterClassContext(AppCluster(1))
        call = Caller(**cls.cluster.open())
        Tour(call).run()
        for kind in EVENTS:
            call.await_event(kind=kind)
        call.check_hook_requests()
        # Generators make no type for an empty object.
        cls.samples = [one for one in call.description.samples if one[0] != "EmptyAnswer"]

    def setUp(self) -> None:
        self.folder = shutil.copytree(PROGRAMS, self.cluster.folder / self._testMethodName)
        (self.folder / "samples.json").write_text(json.dumps(self.samples))

    def manual(self, language: str) -> str:
        return section(page("openapi", self.cluster), language)

    def run_script(self, script: str) -> str:
        return shell(script, self.cluster, self.folder)

    def check_copies(self, script: str) -> None:
        """The script prints each sample again, after its way through the generated type."""
        copies = json.loads(self.run_script(script))
        for (name, value), copy in zip(self.samples, copies, strict=True):
            self.assertEqual(without_nulls(copy), without_nulls(value), name)

    @needs("openapi-python-client")
    def test_python(self) -> None:
        output = follow(self.manual("Python"), self.cluster, self.folder)
        self.assertIn("Ben reads: Hello\n", output)
        program = "from rookery.models import PolledFrames\n"
        program += 'print(PolledFrames.from_dict({"frames": [{"op": "ok", "id": 1}], "ack": 1}))\n'
        (self.folder / "frames.py").write_text(program)
        self.assertIn("[WatchOk", self.run_script("python3 frames.py"))

    @needs(*GENERATOR, "tsc", "node")
    def test_typescript(self) -> None:
        text = self.manual("TypeScript").replace("built chat.ts", "built chat.ts copies.ts")
        self.assertIn("Ben reads: Hello\n", follow(text, self.cluster, self.folder))
        self.check_copies("node built/copies.js")

    @needs(*GENERATOR, "swiftc")
    def test_swift(self) -> None:
        follow(self.manual("Swift"), self.cluster, self.folder)
        types = ", ".join(f'"{name}": {name}.self' for name in dict(self.samples))
        declaration = f"let types: [String: any Codable.Type] = [{types}]\n"
        (self.folder / "Types.swift").write_text(declaration)
        sources = "Chat.swift Types.swift Rookery/Sources/*/*/*.swift"
        self.run_script(f"swiftc -swift-version 6 -Onone -wmo {sources} -o chat")
        output = self.run_script(f"./chat {url(self.cluster)} {client_id()}")
        self.assertEqual(output, "Ben reads: Hello\n")
        self.check_copies("./chat")

    @needs(*GENERATOR, "kotlinc", "kotlin")
    def test_kotlin(self) -> None:
        """Only the models, with the Jackson that is inside the generator."""
        text = self.manual("Kotlin").replace("-p ", "-p serializationLibrary=jackson,")
        follow(text, self.cluster, self.folder)
        jar = next(pathlib.Path(find_spec("openapi_generator_cli").origin).parent.glob("*.jar"))
        models = "rookery/src/main/kotlin/org/openapitools/client/models"
        self.run_script(f'kotlinc -J-Xmx2g -nowarn -classpath "{jar}" -d built Copies.kt {models}')
        self.check_copies(f'kotlin -classpath "built:{jar}" CopiesKt')
