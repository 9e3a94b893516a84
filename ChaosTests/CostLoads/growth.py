"""Which counts may grow with the cluster.

Most operations cost about the same with ten times the groups, accounts, connected users, history or
files. A start, an idle node and a full purge cost more as the data that they cover grows. So does
this background work:

- Merges grow with a group's history: an entry is rewritten each time its file grows eightfold.
- Flushes become more frequent once a node has more than 16 message groups, so that their unflushed
  entries together need no more memory.
- An expiry must also take its texts out of the shared log, so each changed group saves a snapshot.
- Removing deleted uploads takes a snapshot, which grows with the group's files.
- Uploads fill the log, and shortening the log takes snapshots. This cost stops growing when the
  snapshots reach four times the log's usual size, because the log then grows with them.
- The sweep for unused attachments and push notifications work in batches, which share their queries
  and log entries. With more message groups, the same work needs more and smaller batches.
"""

from collections.abc import Collection

GROWTH_MAXIMUM = 1.5
DIMENSIONS = ["groups", "nodes", "accounts", "connected", "history", "files"]
UNBOUNDED_LOADS = {"start", "idle", "purge"}
LARGER_SNAPSHOTS = {"instructions", "disk_bytes"}
EARLIER_SEALS = {"instructions", "syncs", "snapshots"}
LARGER_MERGES = {"instructions", "read_bytes"}
# Each connected user also has an account, and each file a message.
EXCEPTIONS = {
    ("notification", "groups"): {"instructions", "peer_frames", "peer_bytes"},
    ("expiry", "accounts"): LARGER_SNAPSHOTS,
    ("expiry", "connected"): LARGER_SNAPSHOTS,
    ("upload", "accounts"): LARGER_SNAPSHOTS,
    ("upload", "connected"): LARGER_SNAPSHOTS,
    ("file_deletion", "files"): LARGER_SNAPSHOTS,
    ("upload", "groups"): EARLIER_SEALS,
    ("seal", "groups"): EARLIER_SEALS,
    ("upload", "history"): LARGER_MERGES,
    ("upload", "files"): LARGER_MERGES,
    ("sweep", "groups"): {"syncs", "peer_frames"},
}


def may_grow(load: str, column: str, dimensions: Collection[str]) -> bool:
    if load in UNBOUNDED_LOADS or "nodes" in dimensions:
        return True
    return any(column in EXCEPTIONS.get((load, dimension), ()) for dimension in dimensions)


def factor(old: float, new: float, is_exempt: bool) -> str:
    """A factor above the maximum begins with `!`, or with `*` if it is exempt."""
    mark = "" if new <= old * GROWTH_MAXIMUM else "* " if is_exempt else "! "
    if not old:
        return f"{mark}0 to {new:,.0f}" if new else "-"
    return f"{mark}x {new / old:.2f}"
