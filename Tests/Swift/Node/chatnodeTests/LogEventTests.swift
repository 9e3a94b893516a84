import Admin
import Base
import ClusterNode
import Configuration
import Controller
import CoordinationService
import CrossGroup
import Foundation
import Gateway
import HistoryStorage
import Hooks
import LogStorage
import NodeRoster
import Peering
import Raft
import SystemIO
import TestSupport
import Testing
import ZooKeeperWire
import chatnode

/// Programs find log lines by their events and fields, so these never change. New ones are added.
@Suite("The events in the log")
struct LogEventTests {
    private static let group = ReplicaGroupID(100)
    private static let peer = NodeID(2)
    private static let id = ClusterID(origin: 0, nonce: 7)
    private static let failure = DecodeFailure.trailing(count: 1)

    private static let raft: [RaftObservation] = [
        .becameFollower(of: peer, term: Term(3), because: .heardLeader),
        .becameFollower(of: nil, term: Term(3), because: .higherTerm),
        .becameFollower(of: nil, term: Term(3), because: .quorumSilent),
        .becamePreCandidate(term: Term(1)), .becameCandidate(term: Term(2)),
        .becameLeader(term: Term(2)), .truncated(from: LogIndex(40)), .nonsense(from: peer),
        .configurationChanged(.empty, at: LogIndex(7)),
        .configurationCommitted(.empty, at: LogIndex(7)), .removedFromGroup,
        .transferBegan(to: NodeID(3)), .transferEnded(to: NodeID(3), succeeded: true),
        .transferEnded(to: NodeID(3), succeeded: false), .founded(.empty),
        .diverged(from: peer, at: LogIndex(7)),
    ]

    private static let services: [Observation] = [
        .peering(.opened(peer, .bulk)), .peering(.lost(peer, .consensus)),
        .peering(.unreachable(peer)), .peering(.detoured(peer, through: NodeID(3))),
        .peering(.stuck(peer, .bulk)), .peering(.lostLargeFrame(peer)),
        .peering(.lagging(peer, roundTrip: .seconds(4))),
        .peering(.rejected(ConnectionID(5), .wrongSecret(peer))),
        .peering(.rejected(ConnectionID(5), .staleIncarnation)),
        .peering(.rejected(ConnectionID(5), .frame(.notOurProtocol(magic: 1)))),
        .controller(.undecodable("/rookery/ring", failure)),
        .hook("app", group, .started), .hook("app", group, .failed(.status(500))),
        .hook("app", group, .parked(.none("timed out"))), .hook("app", group, .recovered),
        .hook("app", group, .skipped(event: "1-2", .status(400))),
        .hook("push:fcm", group, .pushFailed("status 503")),
        .hook("push:fcm", group, .pushRejected("status 400")),
        .hook("push:fcm", group, .pushRecovered), .hook("push:fcm", group, .gaveUp(ChatID(7))),
        .hook("push:fcm", group, .tokenRemoved(UserID(1), DeviceID(2))),
        .controller(.readable("/rookery/ring")),
        .controller(.refused(.bootstrap(znodesCount: 12), .badVersion)),
        .controller(.flapping(peer)), .controller(.withoutQuorum(group)),
        .controllerChanges(.record(peer)),
        .controllerChanges(.gone(peer)), .controllerChanges(.clusterID(id)),
        .controllerChanges(.wayBack(group, because: peer, .away)),
        .controllerChanges(.voterAdded(group, peer)),
        .controllerChanges(.voterRemoved(group, peer)),
        .controllerChanges(.move(group, from: peer, to: peer)),
        .controllerChanges(.orderExpired(group)),
        .controllerChanges(.partitions(epoch: 2, groupsCount: 5)),
        .controllerChanges(.accounts(epoch: 2, groupsCount: 2)),
        .controllerChanges(.split(group)),
        .controllerChanges(.retirement(group)),
        .controllerChanges(.bootstrap(znodesCount: 12)),
        .controllerChanges(
            .ring(
                RingEpoch(2), forcedArcsCount: 4, voluntaryArcsCount: 2, remainingArcsCount: 0)),
        .controllerChanges(.replica(group, lost: peer, substitute: NodeID(4))),
        .controllerChanges(.leader(group, peer)), .controllerChanges(.format(.newest)),
        .coordination(.connectionRefused(host: "127.0.0.1")),
        .coordination(.strangeBytes(ConnectionID(5))), .coordination(.clientStuck(ConnectionID(5))),
        .coordination(.sessionUnconfirmed(ConnectionID(5))),
        .coordination(.pauseNoticed(milliseconds: 900)), .coordination(.sessionsExpiring(count: 3)),
        .coordination(.treeFull),
        .coordination(.quotaExceeded("/team")),
        .coordination(.hostLimited(host: "127.0.0.1", setting: "watchBytesPerHostMaximum")),
        .coordination(.wrongPassword(CoordinationSessionID(1))), .coordination(.readOnlyBegan),
        .coordination(.readOnlyEnded),
        .gateway(.logInRejected(account: "anna", from: "203.0.113.7")),
        .gateway(.newUserRejected(issuer: "work")),
        .gateway(.resetCodeUndelivered(UserID(1), reason: "x")),
        .gateway(.noticeUndelivered(UserID(1), kind: "account login", reason: "x")),
        .gateway(.checkFailed(reason: "x")), .gateway(.changeImpossible(reason: "x")),
        .gateway(.rowUndecodable(UserID(1), DecodeFailure.trailing(count: 1))),
        .gateway(.nodeNeedsName(NodeID(2), url: "http://[::1]:8081")),
    ]

    private static func node() throws -> [Observation] {
        let file = try #require(FileName("wal-1"))
        let run = Run(
            RunName(group: group, first: 1, last: HistoryFlush.none.next(stamp: 7)), bytes: 9)
        let verdict = RollbackVerdict(
            number: 5, witness: peer, remembered: LogMark(log: 1, frame: 9))
        return [
            .history(.wrote(run)), .history(.fetched(run, from: peer)), .history(.repaired(file)),
            .history(.damaged(file, what: "x")), .history(.outOfSpace(run.name)),
            .history(.scrubbed(bytes: 9)), .history(.purged),
            .history(.indexDropped(file, what: "x")), .history(.refused(file, reason: "x")),
            .history(.coldReadFailed(file, what: "x")),
            .history(.unreadable(group, FlushedPlace(chat: ChatID(1), seq: .zero, flush: 1))),
            .started(NodeID(1), Incarnation(1), id), .identified(id), .stopping, .fenced, .unfenced,
            .ringFollowed(RingEpoch(2), arcsHere: 5), .clockOff(milliseconds: -6_000),
            .answerUndecodable(ReplicaGroupID(100), failure),
            .tableUndecodable("/rookery/ring", failure), .formatFollowed(.newest),
            .formatUnknown(ClusterFormat(9), supported: ClusterFormat.supported),
            .upgradeAwaited(.fifth, advice: "the cluster writes format 5"),
            .rulesUnknown(group, at: LogIndex(7), failure),
            .limitIgnored("chats.membersMaximum", file: 50, 500),
            .logTimeCorrected(group, milliseconds: 90_000),
            .outboxStuck(ChatID(12), version: 4, what: "refused"),
            .bucket(group, .cooled(partsCount: 2)), .bucket(group, .failing("x")),
            .bucket(group, .recovered), .bucket(group, .left),
            .nonsense(from: peer, what: "request: truncated"),
            .replicaCreated(group, ReplicaID(1)), .replicaRemoved(group, ReplicaID(1)),
            .successorBegan(group, at: LogIndex(9)),
            .groupEnded(
                GroupEnd(
                    of: GroupShare(group, partitions: 0..<2), successors: [], voters: [],
                    index: LogIndex(9), term: Term(2))),
            .snapshotKept(group, LogIndex(9), bytes: 100),
            .snapshotPostponed(group, bytes: 100), .replicaDeclined(group),
            .spaceChanged(.ample, freeBytes: 9), .spaceChanged(.low, freeBytes: 9),
            .spaceChanged(.full, freeBytes: 9), .spaceChanged(.full, freeBytes: 9, scarceInodes: 0),
            .disk(.stalled(.reading, .seconds(4))), .disk(.resumed(.reading, .seconds(9))),
            .groupRecovered(group, commit: LogIndex(7), last: LogIndex(9)),
            .recoveryIgnored(group, Term(3)), .recoveryRefused(group, leader: peer),
            .snapshotRefused(group, from: peer, failure),
            .replicaHalted(group, at: LogIndex(7)), .haltIgnored(group, at: LogIndex(7)),
            .recovered(group, term: Term(3), snapshot: LogIndex(9), last: LogIndex(40)),
            .rolledBack(frame: 4, verdict), .logHeldBack(verdict), .logKept,
            .peerRolledBack(
                peer, remembered: LogMark(log: 1, frame: 9), standsAside: true),
            .tornTailCut(file, offset: 12), .unreadable(file, ReadFailure(offset: 4_096, code: 5)),
            .roster(.seedSilent("a:1")), .roster(.waiting(seed: "a:1")), .roster(.joined),
            .roster(.called(by: peer)), .roster(.empty(advice: "waits")),
            .roster(.otherCluster(OtherClusters.Sighting(address: "a:1", id: id, ownID: .unknown))),
            .roster(.undecodable(.invalid(what: "x", offset: 0))),
        ]
    }

    private static let audits: [Observation] = [
        .audit(AuditedChange(.group(group, action: "promote", peer), .done)),
        .audit(AuditedChange(.key(name: "shop", action: "revoke"), .done)),
        .audit(AuditedChange(.userImport(name: "anna"), .failed("the name is taken"))),
        .audit(AuditedChange(.token(name: "anna"), .failed("no such user"))),
        .audit(AuditedChange(.tokenOfUser(UserID(17)), .done)),
        .audit(AuditedChange(.export(UserID(17)), .done)),
        .audit(AuditedChange(.split(group), .begun)),
        .audit(AuditedChange(.cancel(group), .done)),
        .audit(AuditedChange(.newNode(at: "10.0.0.4:7081"), .done)),
        .audit(AuditedChange(.node(peer, action: "drain"), .begun)),
        .audit(AuditedChange(.voidTokens, .done)),
        .audit(AuditedChange(.mailTest, .done)),
        .audit(AuditedChange(.bucket(action: "off"), .done)),
        .audit(AuditedChange(.reportClosing(.init(3)), .done)),
        .audit(AuditedChange(.pushTest(UserID(17)), .done)),
        .audit(AuditedChange(.account(UserID(17), action: "disable"), .done)),
        .audit(AuditedChange(.backup, .begun)), .audit(AuditedChange(.purge, .done)),
        .audit(AuditedChange(.deletion(ChatID(4), SequenceNumber(7)), .done)),
        .audit(AuditedChange(.upgrade(.newest), .done)),
        .audit(AuditedChange(.setting("chats.membersMaximum", 500), .done)),
    ]

    private static let shell: [ShellObservation] = [
        .startFailed(reason: "x"), .descriptorsLimited(to: 1, needed: 2, connections: 1),
        .configurationRead(path: "n7.json5", nodesCount: 4, processors: 4),
        .descriptorsFound(limit: 200, clients: 100), .slowTurn(milliseconds: 60, doing: "x"),
        .connectionRefused(.client, limit: 200),
        .acceptFailed(SystemCallFailure("accept4", code: 24)),
        .usageUnreadable(SystemCallFailure("open", code: 24)), .halted(reason: "x"), .stopped,
        .restarting, .reloaded(path: "x", changed: [], postponed: []), .reloadFailed(reason: "x"),
        .tlsPostponed, .certificatesReloaded, .certificatesUnusable(reason: "x"),
        .restartEndangered(reason: "x"), .secretWarning(reason: "x"),
        .nameUnknown(peer, reason: "x"), .seedUnknown(reason: "x"), .hashingFailed(reason: "x"),
        .keysUnread(issuer: "work", reason: "x"), .codeUnexchanged(issuer: "work", reason: "x"),
        .tlsFailed(.peer, address: "a", reason: "x"), .tlsFailed(.admin, address: "a", reason: "x"),
        .coordinationUntrusted(host: "a"),
    ]

    private static let hangs: [HangObservation] = [
        .began(seconds: 5), .ended(seconds: 9), .linesDropped(count: 3),
    ]

    private static func lines() throws -> [LogLine] {
        raft.map { Observation.raft(group, $0).logLine } + services.map(\.logLine)
            + (try node() + audits).map(\.logLine) + shell.map(\.logLine) + hangs.map(\.logLine)
    }

    @Test("have these levels and fields")
    func table() throws {
        let rows = Set(
            try Self.lines().map { line in
                ([line.event, line.level.name] + line.fields.map { "\($0.key)" })
                    .joined(separator: " ")
            })
        #expect(rows.sorted() == Self.rows.split(separator: "\n").map(String.init))
    }

    @Test("are all in the table")
    func completeness() throws {
        let sources = URL(filePath: Repository.path("Sources"))
        let files = try #require(FileManager.default.enumerator(atPath: sources.path))
        let pattern = try Regex(
            #""((raft|peering|replication|storage|membership|node|controller|coordination|gateway"#
                + #"|history|hooks|push|audit|roster)\.[a-z_]+)""#,
            as: (Substring, Substring, Substring).self)
        var events: Set<String> = []
        // These modules log nothing, and their settings and hosts look like events.
        let silent = ["Node/Configuration/", "Tools/clusterctl/"]
        for case let path as String in files
        where path.hasSuffix(".swift") && !silent.contains(where: path.hasPrefix) {
            let text = try String(contentsOf: sources.appending(path: path), encoding: .utf8)
            events.formUnion(text.matches(of: pattern).map { String($0.output.1) })
        }
        let known = Self.rows.split(separator: "\n").compactMap { $0.split(separator: " ").first }
        // Only recovery makes a value for this one.
        #expect(events == Set(known.map(String.init) + ["storage.detected_damage"]))
    }

    @Test("that are printed once a minute are no changes of state, and have no count of their own")
    func limited() throws {
        let limited = try Self.lines().filter(\.isLimited)
        #expect(
            Set(limited.map(\.event)).sorted() == [
                "controller.failed_change", "coordination.closed_slow_client",
                "coordination.closed_unconfirmed_client",
                "coordination.exceeded_quota", "coordination.limited_address",
                "coordination.received_invalid_frame", "coordination.rejected_connection",
                "coordination.rejected_session", "coordination.rejected_write",
                "gateway.failed_check", "gateway.failed_decoding_row", "gateway.failed_notice",
                "gateway.failed_reset_code",
                "gateway.impossible_change", "gateway.rejected_new_user",
                "history.dropped_index", "history.failed_cold_read", "history.failed_read",
                "history.postponed_run",
                "hooks.failed", "membership.failed_change", "node.detected_slow_iteration",
                "node.failed_accept",
                "node.failed_decoding_answer",
                "node.failed_hashing", "node.failed_issuer_code", "node.failed_issuer_keys",
                "node.failed_lookup",
                "node.failed_peer_tls",
                "node.failed_reading_usage", "node.failed_seed_lookup",
                "node.failed_tls", "node.rejected_connection", "node.rejected_untrusted",
                "peering.dropped_malformed_message", "peering.failed_connection",
                "peering.lost_large_frame",
                "peering.received_invalid_frame", "peering.rejected_connection",
                "peering.took_detour", "push.failed", "push.gave_up", "push.recovered",
                "push.rejected", "push.token_removed",
                "raft.dropped_invalid_message", "replication.declined_replica",
                "replication.rejected_snapshot", "roster.awaited_record", "roster.failed_decoding",
                "roster.met_other_cluster", "roster.missed_seed", "storage.detected_peer_rollback",
                "storage.postponed_snapshot",
            ])
        #expect(
            limited.allSatisfy { line in
                !line.fields.contains { if case .count = $0 { true } else { false } }
            })
    }

    @Test("name the address of each rejected log-in where programs look for it")
    func rejectedLogIn() {
        let line = Observation.gateway(.logInRejected(account: "anna", from: "203.0.113.7")).logLine
        #expect(
            line.plain(from: NodeID(1), at: WallTime(milliseconds: 0))
                == "1970-01-01T00:00:00.000Z warn n1 rejected log-in from 203.0.113.7:"
                + " wrong name or password for \"anna\" [gateway.rejected_login]")
        let strange = Observation.gateway(.logInRejected(account: nil, from: "::1")).logLine
        #expect(strange.fields == [.address("::1"), .account("?")])
    }

    @Test("use the phrases of the Raft paper and of etcd")
    func phrases() {
        #expect(
            Self.raft.map(\.description) == [
                "became follower at term 3, leader n2",
                "became follower at term 3: received a higher term",
                "became follower at term 3: no quorum answered", "started pre-vote at term 1",
                "became candidate at term 2", "became leader at term 2",
                "truncated conflicting log entries from index 40",
                "dropped message from n2 that no correct peer sends",
                "configuration at index 7: \(RaftConfiguration.empty)",
                "committed configuration at index 7: \(RaftConfiguration.empty)",
                "replica removed from group", "transferring leadership to n3",
                "transferred leadership to n3", "n3 did not take over leadership in time",
                "bootstrapped with configuration \(RaftConfiguration.empty)",
                "the committed entry at index 7 differs from that of leader n2: disks were"
                    + " restored from copies of different times. This replica has stopped",
            ])
    }

    private static let rows = """
        audit.requested_account_change info actor user action result
        audit.requested_backup info actor result
        audit.requested_bucket_change info actor action result
        audit.requested_cancellation info actor group result
        audit.requested_deletion info actor result
        audit.requested_export info actor user result
        audit.requested_group_change info actor group peer action result
        audit.requested_key_change info actor account action result
        audit.requested_mail_test info actor result
        audit.requested_new_node info actor result
        audit.requested_node_change info actor peer action result
        audit.requested_purge info actor result
        audit.requested_push_test info actor user result
        audit.requested_report_closing info actor result
        audit.requested_setting info actor setting value result
        audit.requested_split info actor group result
        audit.requested_token info actor result reason
        audit.requested_token info actor user result
        audit.requested_token_voiding info actor result
        audit.requested_upgrade info actor format result
        audit.requested_user_import info actor result reason
        controller.detected_flapping warn peer
        controller.detected_lost_quorum error group
        controller.failed_change info reason
        controller.failed_decoding error znode reason
        controller.proposed_accounts info count
        controller.proposed_bootstrap info count
        controller.proposed_cluster_id info
        controller.proposed_fewer_voters info group peer
        controller.proposed_format info format
        controller.proposed_leader info group peer
        controller.proposed_move info group peer
        controller.proposed_partitions info count
        controller.proposed_record info peer
        controller.proposed_release info group
        controller.proposed_removal info peer
        controller.proposed_replica info group peer
        controller.proposed_retirement info group
        controller.proposed_ring info epoch count
        controller.proposed_split info group
        controller.proposed_voter info group peer
        controller.proposed_way_back warn group peer
        controller.recovered_decoding info znode
        coordination.became_read_only warn
        coordination.became_writable info
        coordination.closed_slow_client warn connection
        coordination.closed_unconfirmed_client warn connection
        coordination.detected_pause warn ms
        coordination.exceeded_quota warn
        coordination.expired_sessions info count
        coordination.limited_address warn address reason
        coordination.received_invalid_frame warn connection
        coordination.rejected_connection warn address reason
        coordination.rejected_session warn
        coordination.rejected_write warn reason
        gateway.failed_check warn reason
        gateway.failed_decoding_row error reason
        gateway.failed_notice warn reason
        gateway.failed_reset_code warn reason
        gateway.impossible_change warn reason
        gateway.node_needs_name warn
        gateway.rejected_login warn address account
        gateway.rejected_new_user warn
        history.cooled_parts info group count
        history.detected_damage error file reason
        history.dropped_index warn file reason
        history.failed_bucket warn group reason
        history.failed_cold_read warn file reason
        history.failed_read error group chat
        history.fetched_run info file peer bytes
        history.finished_purge info
        history.finished_scrub info bytes
        history.left_bucket info group
        history.postponed_run warn group file
        history.reached_bucket info group
        history.refused_file warn file reason
        history.repaired_file info file
        history.wrote_run debug file bytes
        hooks.failed warn group hook reason
        hooks.parked error group hook reason
        hooks.recovered info group hook
        hooks.skipped_event error group hook reason
        hooks.started debug group hook
        membership.failed_change warn chat reason
        node.adopted_cluster_id info
        node.adopted_format info format
        node.adopted_ring info epoch count
        node.awaited_upgrade warn format
        node.detected_clock_offset error ms
        node.detected_hang error ms
        node.detected_slow_iteration warn ms reason
        node.doubted_secret warn reason
        node.dropped_log_lines error count
        node.ended_hang info ms
        node.failed_accept warn reason
        node.failed_certificates error reason
        node.failed_decoding error znode reason
        node.failed_decoding_answer error group reason
        node.failed_hashing error reason
        node.failed_issuer_code warn reason
        node.failed_issuer_keys warn reason
        node.failed_lookup warn peer reason
        node.failed_peer_tls warn reason
        node.failed_reading_usage warn reason
        node.failed_reload error reason
        node.failed_seed_lookup warn reason
        node.failed_start error reason
        node.failed_tls warn reason
        node.fenced warn
        node.found_descriptor_limit info count
        node.found_restart_obstacle error reason
        node.halted error reason
        node.ignored_limit warn setting value
        node.limited_descriptors warn count
        node.postponed_tls warn
        node.read_configuration info count
        node.rejected_connection warn
        node.rejected_format error format
        node.rejected_untrusted warn
        node.reloaded_certificates info
        node.reloaded_configuration info count
        node.restarting info
        node.started info incarnation
        node.started_shutdown info
        node.stopped info
        node.unfenced info
        peering.closed_lagging_connection warn peer
        peering.closed_stuck_connection warn peer channel
        peering.connected info peer channel
        peering.dropped_malformed_message warn peer reason
        peering.failed_connection warn peer
        peering.lost_connection warn peer channel
        peering.lost_large_frame warn peer
        peering.received_invalid_frame warn connection reason
        peering.rejected_connection info connection reason
        peering.rejected_connection warn connection peer reason
        peering.took_detour warn peer
        push.failed warn group hook reason
        push.gave_up warn group hook chat
        push.recovered info group hook
        push.rejected warn group hook reason
        push.token_removed info group hook
        raft.became_candidate info group term
        raft.became_follower info group term peer
        raft.became_follower info group term reason
        raft.became_follower warn group term reason
        raft.became_leader info group term
        raft.bootstrapped_group info group
        raft.changed_configuration info group index
        raft.committed_configuration info group index
        raft.diverged error group index peer
        raft.dropped_invalid_message warn group peer
        raft.failed_transfer info group peer
        raft.removed_replica info group
        raft.started_pre_vote info group term
        raft.started_transfer info group peer
        raft.transferred_leadership info group peer
        raft.truncated_log info group index
        replication.began_successor info group
        replication.corrected_log_time warn group ms
        replication.created_replica info group replica
        replication.declined_replica warn group
        replication.group_ended info group
        replication.halted_replica warn group index
        replication.ignored_halt warn group index
        replication.ignored_recovery warn group term
        replication.recovered_group warn group index
        replication.refused_recovery warn group peer
        replication.rejected_snapshot warn group peer reason
        replication.removed_replica info group replica
        replication.saved_snapshot info group index bytes
        replication.stopped_at_unknown_rules error group index reason
        roster.awaited_cluster info
        roster.awaited_record info
        roster.failed_decoding warn reason
        roster.joined info
        roster.met_other_cluster warn
        roster.missed_seed warn
        roster.was_called info peer
        storage.detected_low_space warn bytes
        storage.detected_peer_rollback error peer reason
        storage.detected_rollback error peer reason
        storage.detected_stall error action ms
        storage.ended_stall info action ms
        storage.failed_read error file offset reason
        storage.held_back_log error peer
        storage.kept_log warn
        storage.postponed_snapshot warn group bytes
        storage.recovered_group info group term index
        storage.regained_space info bytes
        storage.stopped_writes error bytes
        storage.stopped_writes error bytes count
        storage.truncated_torn_write info file offset
        """
}
