"""A cluster whose nodes run the programs of several releases."""

import os
import pathlib
import unittest
from typing import Any

from .nodes import PROGRAMS, Cluster

LAST_RELEASE = os.environ.get("ROOKERY_LAST_RELEASE", "")
needs_last_release = unittest.skipUnless(
    LAST_RELEASE, "needs $ROOKERY_LAST_RELEASE, the programs of 0.9"
)
OLD, NEW = pathlib.Path(LAST_RELEASE).resolve(), PROGRAMS


class Upgrading(Cluster):
    """Its operator keeps the earlier `clusterctl` while a node runs the earlier programs.

    The new one cannot ask such a node. List this class before another kind of cluster.
    """

    def operators_programs(self) -> pathlib.Path:
        folders = (self.programs.get(node, NEW) for node in self.running)
        return next((folder for folder in folders if folder != NEW), NEW)

    def command(self, program: str | pathlib.Path, *arguments: Any) -> list[Any]:
        if program == "clusterctl":
            program = self.operators_programs() / program
        return list(super().command(program, *arguments))

    def order(self, *words: object, programs: pathlib.Path | None = None) -> Any:
        return super().order(*words, programs=programs or self.operators_programs())
