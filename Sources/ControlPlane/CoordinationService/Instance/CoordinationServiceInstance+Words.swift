public import Coordination
public import Base
import Settings
public import ZooKeeperWire

// Answers ZooKeeper's four-letter words, such as `ruok`, with which operators and probes ask for
// the state of a server. The texts imitate ZooKeeper's. `vitals` is what the node reports about
// itself.
//
// The sizes in `dirs` and `conf` are those of the whole node, since all its groups share one log:
// `logdir_size` counts the write-ahead log, `datadir_size` the snapshots, history files and
// attachments. The node adds them up from what it knows, without a look at the disk. The open
// descriptors in `mntr` are a second old at most, or ten seconds before Linux 6.2. `srvr` and
// `stat` print a fixed build date, which go-zookeeper's parser demands.
extension CoordinationServiceInstance {
    /// Answers a four-letter word that the directive `word` has reported, and closes the
    /// connection.
    public mutating func answer(
        _ word: FourLetterWord, on id: ConnectionID, vitals: CoordinationVitals,
        machine: CoordinationMachine, into directives: inout [CoordinationServiceDirective]
    ) {
        guard let slot = table.slot(of: id) else { return }
        let text = Bytes(text(answering: word, vitals, machine))
        if !text.isEmpty { write(slot) { $0.writeRaw(text) } }
        drop(slot, into: &directives)
    }

    private mutating func text(
        answering word: FourLetterWord, _ vitals: CoordinationVitals,
        _ machine: CoordinationMachine
    ) -> String {
        if let allowed = settings.wordsAllowed, !allowed.contains(word.text) {
            return "\(word.text) is not executed because it is not in the whitelist.\n"
        }
        switch word {
        case .ruok: return "imok"
        case .isro: return hasLeader ? "rw" : isReadOnlyMode ? "ro" : "null"
        // These get and set ZooKeeper's trace mask, which has no counterpart here.
        case .gtmk, .stmk: return "0"
        case .conf: return configurationText(vitals)
        case .envi: return environmentText(vitals)
        case .cons, .crst, .dirs, .dump, .hash, .mntr, .srst, .srvr, .stat, .wchc, .wchp, .wchs:
            break
        }
        guard hasLeader || isReadOnlyMode else {
            return "This ZooKeeper instance is not currently serving requests\n"
        }
        return servedText(answering: word, vitals, machine)
    }

    private mutating func servedText(
        answering word: FourLetterWord, _ vitals: CoordinationVitals,
        _ machine: CoordinationMachine
    ) -> String {
        switch word {
        case .cons: return connectionsText(isFull: true) + "\n"
        case .crst:
            for slot in table.indices where table[slot].isLive { table[slot].counters.reset() }
            return "Connection stats reset.\n"
        case .dirs:
            return Self.known([
                ("datadir_size", vitals.dataBytes), ("logdir_size", vitals.logBytes),
            ])
            .map { "\($0.0): \($0.1)\n" }.joined()
        case .dump: return dumpText(machine)
        // Do not compute a digest of the tree: that takes long, and anyone may ask for it.
        case .hash: return "\(machine.zxid)\n"
        case .mntr: return monitorText(vitals, machine)
        case .srst:
            let outstanding = counters.outstanding
            counters = ServiceCounters()
            counters.outstanding = outstanding
            return "Server stats reset.\n"
        case .srvr: return versionText + serverText(vitals, machine)
        case .stat:
            return versionText + "Clients:\n" + connectionsText(isFull: false) + "\n"
                + serverText(vitals, machine)
        case .wchs: return watchSummaryText
        case .wchc: return watchesByConnectionText
        case .wchp: return watchesByPathText
        case .ruok, .isro, .gtmk, .stmk, .conf, .envi: return ""
        }
    }

    private var versionText: String {
        "Zookeeper version: \(settings.versionText), built on \(settings.builtText)\n"
    }

    private func mode(_ vitals: CoordinationVitals) -> String {
        isReadOnlyMode ? CoordinationVitals.Mode.readOnly.rawValue : vitals.mode.rawValue
    }

    /// Formats microseconds as milliseconds with three decimals.
    private static func milliseconds(_ microseconds: Int64) -> String {
        let (whole, fraction) = microseconds.quotientAndRemainder(dividingBy: 1_000)
        let digits = String(fraction)
        return "\(whole)." + String(repeating: "0", count: 3 - digits.count) + digits
    }

    private func serverText(
        _ vitals: CoordinationVitals, _ machine: CoordinationMachine
    ) -> String {
        let latency = counters.latency
        var text = "Latency min/avg/max: \(latency.minimum)/"
        text += "\(Self.milliseconds(latency.meanMicroseconds))/\(latency.maximum)\n"
        text += "Received: \(counters.received)\nSent: \(counters.sent)\n"
        text += "Connections: \(table.count)\nOutstanding: \(counters.outstanding)\n"
        text += "Zxid: \(zxid)\nMode: \(mode(vitals))\nNode count: \(machine.counts.nodes)\n"
        // ZooKeeper prints -1 for sizes that it has not measured.
        if vitals.mode == .leader { text += "Proposal sizes last/min/max: -1/-1/-1\n" }
        return text
    }

    private func monitorText(
        _ vitals: CoordinationVitals, _ machine: CoordinationMachine
    ) -> String {
        let counts = machine.counts
        let local = table.indices.count { table[$0].isOpen && Self.isLocal(table[$0].session) }
        var lines: [(String, String)] = [
            ("version", settings.versionText), ("server_state", mode(vitals)),
            ("peer_state", peerState(vitals)),
            ("avg_latency", Self.milliseconds(counters.latency.meanMicroseconds)),
            ("max_latency", "\(counters.latency.maximum)"),
            ("min_latency", "\(counters.latency.minimum)"),
            ("packets_received", "\(counters.received)"), ("packets_sent", "\(counters.sent)"),
            ("num_alive_connections", "\(table.count)"),
            ("outstanding_requests", "\(counters.outstanding)"),
            ("znode_count", "\(counts.nodes)"), ("watch_count", "\(watches.count)"),
            ("ephemerals_count", "\(counts.ephemerals)"),
            ("approximate_data_size", "\(counts.contentBytes)"),
            ("global_sessions", "\(counts.sessions)"), ("local_sessions", "\(local)"),
            ("uptime", "\(vitals.uptime.nanoseconds / 1_000_000)"),
        ]
        lines += Self.known([
            ("open_file_descriptor_count", vitals.openDescriptorsCount),
            ("max_file_descriptor_count", vitals.descriptorsMaximum),
        ])
        if vitals.mode == .leader {
            lines += [
                ("learners", "\(vitals.learnersCount)"),
                ("synced_followers", "\(vitals.syncedFollowersCount)"),
                ("synced_observers", "\(vitals.syncedObserversCount)"),
                ("quorum_size", "\(vitals.quorumSize)"),
            ]
        }
        return lines.map { "zk_\($0.0)\t\($0.1)\n" }.joined()
    }

    /// Leaves out the lines without a value.
    private static func known(_ lines: [(String, Int?)]) -> [(String, String)] {
        lines.compactMap { key, value in value.map { (key, "\($0)") } }
    }

    private func peerState(_ vitals: CoordinationVitals) -> String {
        switch isReadOnlyMode ? .readOnly : vitals.mode {
        case .leader, .standalone: "leading - broadcast"
        case .follower: "following - broadcast"
        case .observer: "observing - broadcast"
        case .readOnly: "looking"
        }
    }

    private func environmentText(_ vitals: CoordinationVitals) -> String {
        var text = "Environment:\nzookeeper.version=\(settings.versionText)\n"
        for (key, value) in vitals.environment { text += "\(key)=\(value)\n" }
        return text
    }

    private func configurationText(_ vitals: CoordinationVitals) -> String {
        let tick = settings.tick.nanoseconds / 1_000_000
        var text = ""
        if let port = vitals.clientPort { text += "clientPort=\(port)\n" }
        if let folder = vitals.dataDirectory { text += "dataDir=\(folder)\n" }
        if let bytes = vitals.dataBytes { text += "dataDirSize=\(bytes)\n" }
        if let folder = vitals.dataDirectory { text += "dataLogDir=\(folder)\n" }
        if let bytes = vitals.logBytes { text += "dataLogSize=\(bytes)\n" }
        text += "tickTime=\(tick)\nmaxClientCnxns=\(settings.connectionsPerHostMaximum)\n"
        text += "minSessionTimeout=\(Self.milliseconds(settings.sessionTimeoutMinimum))\n"
        text += "maxSessionTimeout=\(Self.milliseconds(settings.sessionTimeoutMaximum))\n"
        text += "serverId=\(node.rawValue)\n"
        if let port = vitals.quorumPort { text += "quorumPort=\(port)\n" }
        text += "peerType=\(vitals.mode == .observer ? 1 : 0)\n"
        text += "membership: \n"
        for line in vitals.membership { text += line + "\n" }
        return text + "version=\(vitals.membershipVersion)"
    }
}
