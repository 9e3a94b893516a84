"""The operations that have no row, and what bounds their costs.

Most of them need what no scene has: mail, a bucket or a second node.
"""

ORDER = "plans from the tables and reports of nodes and groups, as the row of nodes/*/change does"
ONE_PART = "reads one attachment part"
REASONS = {
    "POST /v1/passwords": "looks up one account by its name, and sends one code",
    "POST /v1/users/me/email": "looks up one account, and sends one code",
    "PUT /v1/users/me/email": "checks one code, and changes one account and one address",
    "znode check": "is valid only within `multi`, whose row has one",
    "znode sasl": "compares one token with the users of the configuration file",
    "znode reconfig": "reads the list of nodes, and changes the voters of one group",
    **{
        f"POST /admin/v1/{route}": reason
        for route, reason in {
            "nodes/add": ORDER,
            "groups/*/move": ORDER,
            "groups/*/cancel": ORDER,
            "groups/*/change": "changes the voters or the leader of one group",
            "groups/*/rebuild": "checks the nodes' reports; a worker restores the group's state",
            "rebuild/piece": "takes one piece of a backup, of the size that the node has asked for",
            "rebuild/origin": "compares the timelines of the node's groups with the given ones",
            "upgrade": "compares the nodes' formats, and writes one table",
            "upgrade/begin": "compares the nodes' formats, and writes one table",
            "mail/test": "sends one mail",
            "bucket/test": "reads one object, and deletes one",
            "bucket/objects": "passes on one page of the bucket's list",
            "bucket/parts": "looks at no more than `BucketCommand.partsMaximum` attachment parts",
            "bucket/standings": "looks up the at most 1,024 attachment parts of the request",
            "bucket/verify": ONE_PART,
            "bucket/repair": "reads and writes one attachment part",
            "bucket/on": "lists about `BucketLedger.pagePartsCount` parts in each log entry",
            # Only a split bounds this: 64 GiB, the default for one, are 150,000 parts or more.
            "bucket/off": "grows: one flush of each message group lists and sorts its cold parts",
        }.items()
    },
    "GET /admin/v1/bucket/local": ONE_PART,
}
