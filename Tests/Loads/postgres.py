"""One PostgreSQL server without an app in front, asked by pgbench for Rookery's JSON."""

import os
import pathlib
import re
import shutil
import socket
import tempfile
import time

from common import HOST, processor_seconds, run
from history import CHAT_MESSAGES, CONNECTIONS, RARE_WORDS, READER_CHATS, messages

ENTRY = "chat, seq, ord, time, sender, kind, client_id, text, digest"
READER = f"\\set reader random(0, :chats / {READER_CHATS} - 1)"
QUERIES = {
    "page50": f"""\\set chat random(0, :chats - 1)
        \\set before random(60, {CHAT_MESSAGES})
        SELECT json_agg(m) FROM (SELECT {ENTRY} FROM messages WHERE chat = :chat AND seq < :before
          AND EXISTS (SELECT FROM members WHERE reader = :chat / {READER_CHATS} AND chat = :chat)
          ORDER BY seq DESC LIMIT 50) m;""",
    "list50": f"""{READER}
        SELECT json_agg(r) FROM (SELECT c.*, (SELECT row_to_json(l)
            FROM (SELECT {ENTRY} FROM messages WHERE chat = c.chat AND seq = c.head) l) last
          FROM (SELECT chat, title, head, read, head - read unread, sum(head - read) OVER () total
            FROM members JOIN chats USING (chat) WHERE reader = :reader
            ORDER BY time DESC LIMIT 50) c) r;""",
    "search_rare": f"""{READER}
        \\set word 10000 + random(0, {RARE_WORDS - 1})
        SELECT json_agg(m) FROM (SELECT {ENTRY} FROM
          (SELECT * FROM messages WHERE words @@ to_tsquery('simple', 'rare' || :word) OFFSET 0) f
          WHERE EXISTS (SELECT FROM members WHERE reader = :reader AND chat = f.chat)
          ORDER BY time DESC LIMIT 30) m;""",
}
TABLE = """
    CREATE TABLE messages (chat int, seq int, ord int, time bigint, sender int, kind text,
      text text, client_id uuid DEFAULT gen_random_uuid(), digest text DEFAULT '52814740f441ffeb',
      words tsvector GENERATED ALWAYS AS (to_tsvector('simple', text)) STORED);"""
INDEXES = f"""
    ALTER TABLE messages ADD PRIMARY KEY (chat, seq);
    CREATE INDEX ON messages USING gin (words);
    CREATE TABLE chats AS SELECT chat, 'Chat ' || chat title, max(seq) head, max(time) AS time
      FROM messages GROUP BY chat;
    ALTER TABLE chats ADD PRIMARY KEY (chat);
    CREATE TABLE members AS SELECT chat / {READER_CHATS} reader, chat, head AS read FROM chats;
    ALTER TABLE members ADD PRIMARY KEY (reader, chat);
    VACUUM ANALYZE;
    CHECKPOINT;"""


def find_programs() -> pathlib.Path | None:
    """Debian keeps the server's programs out of PATH."""
    found = sorted(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb"))
    if in_path := shutil.which("initdb"):
        found.append(pathlib.Path(in_path).resolve())
    return next((one.parent for one in reversed(found) if one.with_name("pgbench").exists()), None)


class Postgres:
    name = "postgres"

    def __init__(self, programs: pathlib.Path, readers: int) -> None:
        self.programs, self.chats = programs, readers * READER_CHATS
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="rookery-postgres."))
        self.pid_file = self.folder / "data/postmaster.pid"
        self.password = os.urandom(16).hex()
        # The server refuses to run as root.
        self.user = "postgres" if os.geteuid() == 0 else None
        with socket.create_server((HOST, 0)) as free:
            self.port = free.getsockname()[1]

    def control(self, program: str, *words: object) -> None:
        run(self.programs / program, "-D", "data", *words, user=self.user, cwd=self.folder)

    def ask(self, program: str, *words: object, script: str) -> str:
        address = ["-h", HOST, "-p", self.port, "-U", "postgres"]
        environment = os.environ | {"PGPASSWORD": self.password, "PGDATABASE": "postgres"}
        return run(self.programs / program, *address, *words, input=script, env=environment)

    def execute(self, script: str) -> None:
        self.ask("psql", "-X", "-v", "ON_ERROR_STOP=1", script=script)

    def start(self) -> None:
        (self.folder / "password").write_text(self.password)
        if self.user:
            for path in self.folder, self.folder / "password":
                shutil.chown(path, self.user)
        self.control("initdb", "-N", "-U", "postgres", "-A", "md5", "--pwfile", "password")
        settings = (
            f"-p {self.port} -k '' -c listen_addresses={HOST} -c jit=off -c shared_buffers=2GB"
            " -c max_parallel_workers_per_gather=0 -c maintenance_work_mem=1GB"
        )
        self.control("pg_ctl", "-w", "-l", "log", "-o", settings, "start")

    def server_process(self) -> int:
        return int(self.pid_file.read_text().split()[0])

    def fill(self) -> None:
        self.start()
        self.execute(TABLE)
        for reader, first in enumerate(range(0, self.chats, READER_CHATS)):
            rows = "".join(
                f"{chat}\t{seq}\t{seq}\t{when}\t{reader}\tmessage\t{text}\n"
                for chat in range(first, first + READER_CHATS)
                for seq, when, text in messages(chat)
            )
            self.execute(
                f"COPY messages (chat, seq, ord, time, sender, kind, text) FROM STDIN;\n{rows}\\.\n"
            )
        self.execute(INDEXES)

    def prepare(self, case: str) -> bool:
        return case in QUERIES

    def measure(self, case: str, seconds: int) -> dict[str, float]:
        server = [self.server_process()]
        before = processor_seconds(server)
        options = f"-n -M prepared -c {CONNECTIONS} -T {seconds} -D chats={self.chats} -f -"
        said = self.ask("pgbench", *options.split(), script=re.sub(r"(?m)^ +", "", QUERIES[case]))
        rate = float(re.findall(r"tps = ([\d.]+)", said)[0])
        # The time of a connection's process counts only when that has ended.
        time.sleep(0.3)
        used = processor_seconds(server) - before
        return {"ops_s": rate, "srv_cpu_s_100k": used / max(rate * seconds, 1) * 1e5}

    def close(self) -> None:
        if self.pid_file.exists():
            self.control("pg_ctl", "-m", "immediate", "stop")
        shutil.rmtree(self.folder)
