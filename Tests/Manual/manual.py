"""The pages of the manual, and clusters to try them on."""

import os
import pathlib
import re
import shutil
import subprocess
import sys
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGES = ROOT / "Sources/Manual"
sys.path.append(str(ROOT / "Tests/Nodes"))

from harness.nodes import PASSWORD, PROGRAMS, Cluster, User
from harness.people import Caller


def needs(*tools):
    return unittest.skipUnless(all(map(shutil.which, tools)), f"needs {' and '.join(tools)}")


def url(cluster, node=0):
    return "{}://{}:{}".format("https" if cluster.tls else "http", *cluster.address("client", node))


def page(name, cluster):
    """With the cluster's address."""
    return (PAGES / f"{name}.md").read_text().replace("http://127.0.0.1:8081", url(cluster))


def section(text, heading):
    return text.split(f"\n## {heading}\n")[1].split("\n## ")[0]


def shell(script, cluster, folder):
    configured = f'clusterctl() {{ "{PROGRAMS}/clusterctl" --config "$CONFIG" "$@"; }}\n'
    environment = os.environ | {"CONFIG": str(cluster.folder / "cluster.json5")}
    result = subprocess.run(
        ["bash", "-ec", configured + script],
        cwd=folder, env=environment, capture_output=True, text=True, timeout=600,
    )
    assert result.returncode == 0, script + result.stdout + result.stderr
    return result.stdout


def follow(text, cluster, folder=None):
    """Saves the files that a text names, runs its commands, and returns their output."""
    folder = folder or cluster.folder
    for name, code in re.findall(r"as `([^`]+)`\.\n\n```\w+\n(.*?)```", text, re.DOTALL):
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(code)
    return shell("".join(re.findall(r"```sh\n(.*?)```", text, re.DOTALL)), cluster, folder)


def log_in(user, name, password=PASSWORD):
    """Over the connection of any `User`."""
    return user.call("POST", "/v1/sessions", {"name": name, "password": password})
