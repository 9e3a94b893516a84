"""One node that imports exports, and shows what its chats have afterwards."""

import contextlib
import http.client
import json
import pathlib
import tempfile
import urllib.parse

from . import nodes


def notes(report, words):
    """The count of the report's notes with these words."""
    return sum(note["count"] for note in report["notes"] if words in note["note"])


class Cluster(nodes.Cluster):
    def __init__(self):
        super().__init__(shards=1)
        # External ids, by Rookery's id.
        self.people = {}

    def start(self):
        super().start()
        self.key = self.order("key", "create", "t", "--may", "read,write,members,users")["token"]
        return self

    def call(self, path, user=None, method="GET", body=None):
        client = http.client.HTTPConnection(*self.address("client"), timeout=60)
        headers = {"Authorization": f"Bearer {self.key}"} | ({"On-Behalf-Of": user} if user else {})
        with contextlib.closing(client):
            client.request(method, path, body and json.dumps(body), headers)
            response = client.getresponse()
            answer = json.loads(response.read() or "null")
        assert response.status < 300, (path, answer)
        return answer

    def import_words(self, files):
        """Saves texts and JSON values by their paths. Returns the command that imports them."""
        folder = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        for name, content in files.items():
            (folder / name).parent.mkdir(exist_ok=True)
            text = content if isinstance(content, str) else json.dumps(content)
            (folder / name).write_text(text, encoding="utf-8")
        return ["import", folder, "--zone", "UTC"]

    def bring(self, files, *options):
        report = self.order(*self.import_words(files), *options)
        for row in report["counts"].values():
            assert row["read"] == row["stored"] + row["present"] + row["left_out"], report
        return report

    def lines(self, files):
        done = self.run("clusterctl", *self.import_words(files), "--lines")
        assert done.returncode == 0, done.stderr
        return done.stdout

    def user(self, external):
        found = self.call(f"/v1/users?external={urllib.parse.quote(external)}")["users"]
        self.people |= {one["user"]: external for one in found}
        return found[0]["user"] if found else None

    def chats(self, *externals):
        """All chats of these people, oldest first, each with `roles` and `messages`."""
        readers = {}
        for user in filter(None, map(self.user, externals)):
            readers |= {int(row["chat"]): user for row in self.call("/v1/chats", user)["chats"]}
        return [self.chat(chat, readers[chat]) for chat in sorted(readers)]

    def chat(self, number, user):
        path, entries = f"/v1/chats/{number}", []
        chat = self.call(path, user)
        while len(entries) < chat["head"]:
            entries += self.call(f"{path}/messages?limit=200&after={len(entries)}", user)["entries"]
        members = self.call(f"{path}/members", user)["members"]
        return chat | {
            "roles": {one["user"]: one.get("role") for one in members},
            "messages": [one for one in entries if one["kind"] == "message"],
        }
