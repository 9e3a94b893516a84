"""Where things are, and the options of scripts/test-web."""

import os

from harness.nodes import ROOT

PAGE = ROOT / "Sources/Clients/WebClient/Page"
OUTPUT = ROOT / ".build/web"
CHROMIUM = os.environ["ROOKERY_CHROMIUM"]
SERVES_SOURCES = "ROOKERY_WEB_SOURCES" in os.environ
RUNS_AXE = "ROOKERY_WEB_AXE" in os.environ

# Only a failing check waits this long.
TIMEOUT_SECONDS = int(os.environ.get("ROOKERY_WEB_TIMEOUT", 60))
