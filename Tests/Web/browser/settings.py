"""Where things are, and the options of scripts/test web."""

import os

from harness.nodes import ROOT

PAGE = ROOT / "Sources/Clients/WebClient/Page"
OUTPUT = ROOT / ".build/web"
# Each of the processes that run side by side has its own clusters.
CLUSTERS = OUTPUT / "clusters" / os.environ.get("ROOKERY_WEB_JOB", "")
CHROMIUM = os.environ["ROOKERY_CHROMIUM"]
HEADLESS_SHELL = os.environ.get("ROOKERY_HEADLESS_SHELL", CHROMIUM)
SERVES_SOURCES = "ROOKERY_WEB_SOURCES" in os.environ
RUNS_AXE = "ROOKERY_WEB_AXE" in os.environ
# scripts/bench names a file for the table of speed.py, and decides itself whether a miss fails.
TIMES_FILE = os.environ.get("ROOKERY_WEB_TIMES")

# Only a failing check waits this long.
TIMEOUT_SECONDS = int(os.environ.get("ROOKERY_WEB_TIMEOUT", 60))
