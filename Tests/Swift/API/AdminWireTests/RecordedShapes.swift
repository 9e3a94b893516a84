/// What is written and read for `ShapeSamples`. Scripts and the previous release rely on it, so a
/// new field must not be needed, and a field may go only if that release does not need it.
let recordedShapes = #"""
    StorageStatus, storage: an object
      writes {"node":1,"free_bytes":2,"total_bytes":3,"cache_hits":4,"cache_misses":5,"sealed_bytes":6,"merged_bytes":7,"fetched_bytes":8,"scrubbed_bytes":9,"scrub_bytes":10,"scrubs_completed":11,"damaged_count":12,"repaired_count":13,"peer_reads":14,"groups":[{"group":1,"seals":2,"unwritten_seals":3,"missing_seals":4,"runs":5,"run_bytes":6,"open_bytes":7,"row_bytes":8,"chats":9,"merge_debt_bytes":10,"unpurged_runs":11,"shared_runs":0,"attachments":12,"attachment_bytes":13,"missing_parts":14}],"events":[{"time":1700000000000,"file":"file","text":"text"}]}
      needs node free_bytes total_bytes cache_hits cache_misses sealed_bytes merged_bytes fetched_bytes scrubbed_bytes scrub_bytes scrubs_completed damaged_count repaired_count peer_reads groups events
      then writes {"node":1,"free_bytes":2,"total_bytes":3,"cache_hits":4,"cache_misses":5,"sealed_bytes":6,"merged_bytes":7,"fetched_bytes":8,"scrubbed_bytes":9,"scrub_bytes":10,"scrubs_completed":11,"damaged_count":12,"repaired_count":13,"peer_reads":14,"groups":[{"group":1,"seals":2,"unwritten_seals":3,"missing_seals":4,"runs":5,"run_bytes":6,"open_bytes":7,"row_bytes":8,"chats":9,"merge_debt_bytes":10,"unpurged_runs":11,"shared_runs":0,"attachments":12,"attachment_bytes":13,"missing_parts":14}],"events":[{"time":1700000000000,"file":"file","text":"text"}]}
      checks node: an integer of its range; free_bytes: an integer of its range; total_bytes: an integer of its range; cache_hits: an integer of its range; cache_misses: an integer of its range; sealed_bytes: an integer of its range; merged_bytes: an integer of its range; fetched_bytes: an integer of its range; scrubbed_bytes: an integer of its range; scrub_bytes: an integer of its range; scrubs_completed: an integer of its range; damaged_count: an integer of its range; repaired_count: an integer of its range; peer_reads: an integer of its range; groups: a list; events: a list
    Group, group: an object
      writes {"group":1,"seals":2,"unwritten_seals":3,"missing_seals":4,"runs":5,"run_bytes":6,"open_bytes":7,"row_bytes":8,"chats":9,"merge_debt_bytes":10,"unpurged_runs":11,"shared_runs":0,"attachments":12,"attachment_bytes":13,"missing_parts":14}
      needs group seals unwritten_seals missing_seals runs run_bytes open_bytes row_bytes chats merge_debt_bytes unpurged_runs attachments attachment_bytes missing_parts
      then writes {"group":1,"seals":2,"unwritten_seals":3,"missing_seals":4,"runs":5,"run_bytes":6,"open_bytes":7,"row_bytes":8,"chats":9,"merge_debt_bytes":10,"unpurged_runs":11,"shared_runs":0,"attachments":12,"attachment_bytes":13,"missing_parts":14}
      checks group: an integer of its range; seals: an integer of its range; unwritten_seals: an integer of its range; missing_seals: an integer of its range; runs: an integer of its range; run_bytes: an integer of its range; open_bytes: an integer of its range; row_bytes: an integer of its range; chats: an integer of its range; merge_debt_bytes: an integer of its range; unpurged_runs: an integer of its range; shared_runs: an integer of its range; attachments: an integer of its range; attachment_bytes: an integer of its range; missing_parts: an integer of its range
    Event, event: an object
      writes {"time":1700000000000,"file":"file","text":"text"}
      needs time file text
      then writes {"time":1700000000000,"file":"file","text":"text"}
      checks time: milliseconds since 1970; file: a string; text: a string
    RingStatus, ring: an object
      writes {"node":1,"fenced":true,"epoch":2,"arcs":16384,"nodes":[{"node":3,"arcs":4096,"share":0.25,"weight":5,"host":"host","zone":"zone","url":"url","registered":true,"draining":false}],"runs":[{"first":6,"count":7,"owner":8}],"undecodable":["/path"]}
      needs node fenced epoch nodes
      then writes {"node":1,"fenced":true,"epoch":2,"arcs":16384,"nodes":[{"node":3,"arcs":4096,"share":0.25,"weight":5,"host":"host","zone":"zone","url":"url","registered":true,"draining":false}],"undecodable":[]}
      checks node: an integer of its range; fenced: true or false; epoch: an integer of its range; nodes: a list; runs: a list; undecodable: a list of strings
    RingNodeStatus, node of the ring: an object
      writes {"node":3,"arcs":4096,"share":0.25,"weight":5,"host":"host","zone":"zone","url":"url","registered":true,"draining":false}
      needs node arcs host zone url draining
      then writes {"node":3,"arcs":4096,"share":0.25,"weight":null,"host":"host","zone":"zone","url":"url","registered":null,"draining":false}
      checks node: an integer of its range; arcs: an integer of its range; weight: an integer of its range; host: a string; zone: a string; url: a string; registered: true or false; draining: true or false
    GroupStatus, group: an object
      writes {"group":1,"kind":"messages","leader":3,"term":4,"commit":5,"applied":6,"first":7,"last":8,"last_term":9,"role":"follower","node":2,"replica":"11","members":[{"node":1,"replica":"2","standing":"learner","match":3,"in_step":false}],"joint":true,"preferred":12,"waits_for":[13],"digest":"000000000000000a"}
      needs group kind term commit applied first last role node
      then writes {"group":1,"kind":"messages","leader":null,"term":4,"commit":5,"applied":6,"first":7,"last":8,"role":"follower","node":2,"replica":null,"members":[],"joint":false,"preferred":null,"waits_for":[]}
      checks group: an integer of its range; kind: a string; leader: an integer of its range; term: an integer of its range; commit: an integer of its range; applied: an integer of its range; first: an integer of its range; last: an integer of its range; last_term: an integer of its range; role: a string; node: an integer of its range; replica: a string; members: a list; joint: true or false; preferred: an integer of its range; waits_for: a list of numbers; digest: a string
    GroupMember, member: an object
      writes {"node":1,"replica":"2","standing":"learner","match":3,"in_step":false}
      needs node replica standing
      then writes {"node":1,"replica":"2","standing":"learner","match":null}
      checks node: an integer of its range; replica: a string; standing: a string; match: an integer of its range; in_step: true or false
    PlacementStatus, placement: an object
      writes {"node":5,"fenced":true,"partitions_epoch":6,"groups":[{"group":7,"kind":"messages","shard":8,"partitions":9,"assignment":{"epoch":1,"voters":[2,3],"preferred":4},"voters":[10],"leader":11}],"undecodable":["/path"]}
      needs node fenced partitions_epoch groups
      then writes {"node":5,"fenced":true,"partitions_epoch":6,"groups":[{"group":7,"kind":"messages","shard":8,"partitions":9,"assignment":{"epoch":1,"voters":[2,3],"preferred":4},"voters":[10],"leader":11}],"undecodable":[]}
      checks node: an integer of its range; fenced: true or false; partitions_epoch: an integer of its range; groups: a list; undecodable: a list of strings
    GroupPlacement, group: an object
      writes {"group":7,"kind":"messages","shard":8,"partitions":9,"assignment":{"epoch":1,"voters":[2,3],"preferred":4},"voters":[10],"leader":11}
      needs group kind partitions
      then writes {"group":7,"kind":"messages","shard":null,"partitions":9,"assignment":null,"voters":[],"leader":null}
      checks group: an integer of its range; kind: a string; shard: an integer of its range; partitions: an integer of its range; assignment: an object; voters: a list of numbers; leader: an integer of its range
    Assignment, assignment: an object
      writes {"epoch":1,"voters":[2,3],"preferred":4}
      needs epoch preferred
      then writes {"epoch":1,"voters":[],"preferred":4}
      checks epoch: an integer of its range; voters: a list of numbers; preferred: an integer of its range
    ChatStatus, chat: an object
      writes {"chat":"1","kind":"group","title":"Rooks","shard":2,"group":3,"node":4,"head":5,"ord":6,"digest":"ffffffffffffffff","members_version":8,"members":[{"user":"9","role":"admin"}]}
      needs chat kind title shard group node head ord digest members_version members
      then writes {"chat":"1","kind":"group","title":"Rooks","shard":2,"group":3,"node":4,"head":5,"ord":6,"digest":"ffffffffffffffff","members_version":8,"members":[{"user":"9","role":"admin"}]}
      checks chat: a string; kind: a string; title: a string; shard: an integer of its range; group: an integer of its range; node: an integer of its range; head: an integer of its range; ord: an integer of its range; digest: a string; members_version: an integer of its range; members: a list
    ChatMember, member: an object
      writes {"user":"9","role":"admin"}
      needs user role
      then writes {"user":"9","role":"admin"}
      checks user: a string; role: a string
    SessionsReport, sessions: an object
      writes {"through":1,"now":1700000000000,"count":2,"sessions":[{"session":"0x3","node":4,"timeout_milliseconds":5,"opened_at":1700000000000,"ephemerals":6,"closing":true}]}
      needs through now count sessions
      then writes {"through":1,"now":1700000000000,"count":2,"sessions":[{"session":"0x3","node":4,"timeout_milliseconds":5,"opened_at":1700000000000,"ephemerals":6,"closing":true}]}
      checks through: an integer of its range; now: an integer of its range; count: an integer of its range; sessions: a list
    SessionStatus, session: an object
      writes {"session":"0x3","node":4,"timeout_milliseconds":5,"opened_at":1700000000000,"ephemerals":6,"closing":true}
      needs session node timeout_milliseconds opened_at ephemerals closing
      then writes {"session":"0x3","node":4,"timeout_milliseconds":5,"opened_at":1700000000000,"ephemerals":6,"closing":true}
      checks session: a string; node: an integer of its range; timeout_milliseconds: an integer of its range; opened_at: an integer of its range; ephemerals: an integer of its range; closing: true or false
    ZnodeStat, stat: an object
      writes {"czxid":1,"mzxid":2,"pzxid":3,"ctime":-4,"mtime":1700000000000,"version":5,"cversion":6,"aversion":-7,"ephemeral_owner":"0xa","data_length":8,"num_children":9}
      needs czxid mzxid pzxid ctime mtime version cversion aversion data_length num_children
      then writes {"czxid":1,"mzxid":2,"pzxid":3,"ctime":-4,"mtime":1700000000000,"version":5,"cversion":6,"aversion":-7,"data_length":8,"num_children":9}
      checks czxid: an integer of its range; mzxid: an integer of its range; pzxid: an integer of its range; ctime: an integer of its range; mtime: an integer of its range; version: an integer of its range; cversion: an integer of its range; aversion: an integer of its range; ephemeral_owner: a string; data_length: an integer of its range; num_children: an integer of its range
    SettingsStatus, settings: an object
      writes {"node":1,"fenced":true,"revision":2,"settings":[{"key":"key","value":3}]}
      needs node fenced revision settings
      then writes {"node":1,"fenced":true,"revision":2,"settings":[{"key":"key","value":3}]}
      checks node: an integer of its range; fenced: true or false; revision: an integer of its range; settings: a list
    Setting, setting: an object
      writes {"key":"key","value":-1}
      needs key value
      then writes {"key":"key","value":-1}
      checks key: a string; value: an integer of its range
    GroupChange, change: an object
      writes {"action":"add-learner","node":2,"fewer_replicas":true,"nodes_without":[3]}
      needs action node
      then writes {"action":"add-learner","node":2}
      checks action: a string; node: an integer of its range; fewer_replicas: true or false; nodes_without: a list of numbers
    GroupChanged, answer: an object
      writes {"group":1,"change":{"action":"add-learner","node":2,"fewer_replicas":true,"nodes_without":[3]},"outcome":"begun"}
      needs group change outcome
      then writes {"group":1,"change":{"action":"add-learner","node":2,"fewer_replicas":true,"nodes_without":[3]},"outcome":"begun"}
      checks group: an integer of its range; change: an object; outcome: a string
    DeviceStatus, device: an object
      writes {"device":"1","client":"Harbor 2","last_seen":1700000000000,"push":true}
      needs device client last_seen push
      then writes {"device":"1","client":"Harbor 2","last_seen":1700000000000,"push":true}
      checks device: a string; client: a string; last_seen: an integer of its range; push: true or false
    DeviceList, answer: an object
      writes {"devices":[{"device":"1","client":"Harbor 2","last_seen":1700000000000,"push":true}]}
      needs devices
      then writes {"devices":[{"device":"1","client":"Harbor 2","last_seen":1700000000000,"push":true}]}
      checks devices: a list
    AuditStatus, entry: an object
      writes {"number":1,"time":1700000000000,"actor":"key","key":"bot","user":"2","action":"ban","result":"done"}
      needs number time actor action result
      then writes {"number":1,"time":1700000000000,"actor":"key","action":"ban","result":"done"}
      checks number: an integer of its range; time: milliseconds since 1970; actor: a string; key: a string; user: a string; action: a string; result: a string
    AuditList, answer: an object
      writes {"entries":[{"number":1,"time":1700000000000,"actor":"key","key":"bot","user":"2","action":"ban","result":"done"}]}
      needs entries
      then writes {"entries":[{"number":1,"time":1700000000000,"actor":"key","key":"bot","user":"2","action":"ban","result":"done"}]}
      checks entries: a list
    KeyList, answer: an object
      writes {"keys":[{"key":"1","name":"bot","user":"2","may":["read"],"created":1700000000000}]}
      needs keys
      then writes {"keys":[{"key":"1","name":"bot","user":"2","may":["read"],"created":1700000000000}]}
      checks keys: a list
    ReportList, answer: an object
      writes {"reports":[{"report":"1","time":1700000000000,"from":"2","user":"3","reason":"spam"}]}
      needs reports
      then writes {"reports":[{"report":"1","time":1700000000000,"from":"2","user":"3","reason":"spam"}]}
      checks reports: a list
    UserImported, answer: an object
      writes {"user":"1"}
      needs user
      then writes {"user":"1"}
      checks user: a string
    TokenRequest, request: an object
      writes {"name":"anna","device":"phone"}
      needs name
      then writes {"name":"anna","device":"clusterctl"}
      checks name: a string; device: a string
    IssuedToken, answer: an object
      writes {"token":"token","user":"1","device":"2","expires":1700000000000}
      needs token user device expires
      then writes {"token":"token","user":"1","device":"2","expires":1700000000000}
      checks token: a string; user: a string; device: a string; expires: an integer of its range
    UpgradeStatus, upgrade: an object
      writes {"node":3,"fenced":true,"format":1,"nodes":[{"node":4,"formats":[1,2]}]}
      needs node fenced format nodes
      then writes {"node":3,"fenced":true,"format":1,"nodes":[{"node":4,"formats":[1,2]}]}
      checks node: an integer of its range; fenced: true or false; format: an integer of its range; nodes: a list
    EventList, events: an object
      writes {"events":[],"missing":[1]}
      needs events
      then writes {"events":[],"missing":[]}
      checks events: a list; missing: a list of numbers
    AdminError, error: an object
      writes {"code":"code","message":"message","leader":1}
      needs code message
      then writes {"code":"code","message":"message"}
      checks code: a string; message: a string; leader: an integer of its range
    """#
