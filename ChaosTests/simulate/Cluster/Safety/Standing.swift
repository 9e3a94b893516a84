import AdminWire
import Base
import ClusterNode
import FaultTesting
import Raft
import Settings

/// What `clusterctl status` says at one moment, beside the truth in the running processes.
///
/// The truth uses none of the product's arithmetic on domains and majorities.
struct Standing {
    /// All problems, including pending ones.
    let problems: [Problem]
    let redundancy: Redundancy
    let mustNotFail: [NeededDomain]
    /// The groups that some answering node expects; empty if none has read the tables.
    let expectedGroups: Set<ReplicaGroupID>

    /// The nodes of the cluster, running or not.
    let places: [NodeDescription]
    let running: [NodeID]
    /// The configuration of each group's newest running leader.
    private(set) var configurations = SortedMap<ReplicaGroupID, RaftConfiguration>()
    /// The replicas on running nodes that take part.
    private var replicas = SortedMap<ReplicaGroupID, [RaftMember]>()

    init(of cluster: inout SimulatedCluster) {
        let survey = cluster.survey()
        let members = cluster.nodes.indices.filter(cluster.isInCluster)
        places = members.map { cluster.plans[$0].own }
        running = survey.reports.map(\.node.node)
        problems = Diagnosis.problems(in: survey)
        // Leaves out the bucket's problem, which can outlast its faults by a minute. `ColdFiles`
        // checks that one.
        redundancy = Redundancy(problems.filter { $0.code != ProblemCode.bucketFailing.rawValue })
        mustNotFail = StopCheck(survey, places: places).mustNotFail
        expectedGroups = Set(survey.reports.flatMap { $0.health?.planned.map(\.group) ?? [] })
        var terms = SortedMap<ReplicaGroupID, Term>()
        for node in running.map(\.index) {
            let takesPart = cluster.nodes[node].process.readFirst { $0.takesPart } == true
            cluster.nodes[node].forEachReplica { replica in
                let group = replica.group
                if takesPart { replicas[group, default: []].append(replica.identity.member) }
                guard replica.role == .leader, replica.term > terms[group] ?? .zero else { return }
                (terms[group], configurations[group]) = (replica.term, replica.configuration)
            }
        }
        // Ignores a retired parent, whose leader may be the last to remove its replica.
        for group in configurations.keys where cluster.growth.isRetired(group) {
            configurations[group] = nil
        }
    }

    /// Each node and host, and each zone if the nodes name zones.
    var domains: [(domain: FailureDomain, nodes: [NodeID])] {
        var found = SortedMap<FailureDomain, [NodeID]>()
        for place in places {
            found[FailureDomain(.node, named: "\(place.id)")] = [place.id]
            found[FailureDomain(.host, named: place.host), default: []].append(place.id)
            guard !place.zone.isEmpty else { continue }
            found[FailureDomain(.zone, named: place.zone), default: []].append(place.id)
        }
        return found.map { ($0.key, $0.value) }
    }

    /// The domains that `status` does not list under "must not fail".
    var leftOut: [(domain: FailureDomain, nodes: [NodeID])] {
        let named = mustNotFail.map(\.domain)
        return domains.filter { !named.contains($0.domain) }
    }

    /// The groups with a leader that have a voter on these nodes, and no majority without them.
    ///
    /// A node that has just started may have lost its replica, which the leader cannot know yet.
    /// `status` reports that only through its exit status. So a voter without its replica is left
    /// out of the majority only if the exit status is 0.
    func groups(needing lost: [NodeID]) -> [ReplicaGroupID] {
        configurations.filter { group, configuration in
            [configuration.voters, configuration.outgoing].contains { voters in
                let able = voters.count {
                    running.contains($0.node) && !lost.contains($0.node)
                        && (!redundancy.isComplete || replicas[group]?.contains($0) == true)
                }
                return voters.contains { lost.contains($0.node) } && 2 * able <= voters.count
            }
        }.map(\.key)
    }

    /// Whether `count` voters can be placed so that they keep a majority without any one host or
    /// zone.
    func allowsSafePlacement(of count: Int) -> Bool {
        let spare = (count - 1) / 2
        var zones = SortedMap<String, SortedMap<String, Int>>()
        for place in places {
            let zone = place.zone.isEmpty ? place.host : place.zone
            zones[zone, default: SortedMap()][place.host, default: 0] += 1
        }
        let room = zones.values.map { hosts in min(spare, hosts.values.reduce(0, +)) }
        return room.reduce(0, +) >= count
    }

    /// The pairs of these nodes that share a zone, and those that share a host.
    func colocatedPairs(of voters: [NodeID]) -> (Int, Int) {
        let own = places.filter { voters.contains($0.id) }
        let pairs = own.flatMap { one in own.filter { one.id < $0.id }.map { (one, $0) } }
        return (pairs.count { $0.zone == $1.zone }, pairs.count { $0.host == $1.host })
    }

    /// Whether a critical problem that is not pending says that the group serves nobody.
    func tellsOfOutage(of group: ReplicaGroupID) -> Bool {
        problems.contains { problem in
            let words = problem.what.split { $0 == " " || $0 == "," }
            return [.groupLost, .groupLeaderless].contains(ProblemCode(rawValue: problem.code))
                && problem.severity == ProblemCode.Severity.critical.rawValue && !problem.isPending
                && (words.contains("\(group)") || words.contains("more"))
        }
    }

    func has(_ code: ProblemCode, on node: NodeID? = nil) -> Bool {
        problems.contains { $0.code == code.rawValue && $0.node == node ?? $0.node }
    }

    var summary: String {
        "must not fail: \(mustNotFail); problems: \(problems.map { "\($0.code): \($0.what)" })"
    }
}
