"""Where things are, and the options of scripts/test-web."""

import os
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
PAGE = ROOT / "Sources/WebClient/Page"
OUTPUT = ROOT / ".build/web"
PROGRAMS = Path(os.environ.get("ROOKERY_PROGRAMS", ROOT / ".build/release"))
CHROMIUM = os.environ["ROOKERY_CHROMIUM"]
SERVES_SOURCES = "ROOKERY_WEB_SOURCES" in os.environ

# Only a failing check waits this long.
TIMEOUT_SECONDS = int(os.environ.get("ROOKERY_WEB_TIMEOUT", 60))
