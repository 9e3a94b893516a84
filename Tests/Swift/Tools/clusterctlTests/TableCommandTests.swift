import AdminWire
import Base
import clusterctl
import Testing

@Suite("Commands about the cluster's tables")
struct TableCommandTests {
    private static let request = "GET /admin/v1/ring"

    /// The ring as n`node` reports it: n2 drains, n3 is not registered.
    private static func ring(
        from node: UInt16, epoch: UInt64 = 7, isFenced: Bool = false
    ) -> RingStatus {
        var nodes = (UInt16(1)...3).map { number in
            RingNodeStatus(
                node: NodeID(number), arcs: number == 1 ? 5_462 : 5_461, weight: 100, host: "h",
                zone: number == 1 ? "" : "z\(number)", url: "http://127.0.0.1:20\(number)",
                isRegistered: true)
        }
        nodes[1].isDraining = true
        nodes[2].isRegistered = false
        nodes[2].weight = nil
        return RingStatus(
            node: NodeID(node), isFenced: isFenced, epoch: RingEpoch(epoch), nodes: nodes)
    }

    private static func reply(_ shape: some AdminShape) -> AdminResponder.Reply {
        .init(body: shape.encoded())
    }

    private static func answering(_ ring: RingStatus) -> Scripts.Script { [request: [reply(ring)]] }

    @Test("a ring is shown with shares, weights, zones and states")
    func showsRing() throws {
        let cluster = try TestCluster((1...3).map { Self.answering(Self.ring(from: $0)) })
        let (status, output, errors) = cluster.run("ring")
        #expect(status == .good)
        #expect(errors.isEmpty)
        #expect(
            output == """
                ring at epoch 7, as reported by n1: 16384 arcs, 3 owners

                NODE        ARCS  SHARE  WEIGHT  ZONE  STATE       URL
                n1    5462/16384  33.3%     100  -     registered  http://127.0.0.1:201
                n2    5461/16384  33.3%     100  z2    draining    http://127.0.0.1:202
                n3    5461/16384  33.3%       -  z3    away        http://127.0.0.1:203

                """)
        let json = cluster.run("ring", "--json")
        #expect(json.output == (Self.ring(from: 1).encoded().text ?? "") + "\n")
    }

    @Test("ring --arcs shows the owner of every arc")
    func showsArcs() throws {
        var ring = Self.ring(from: 1)
        ring.runs = [
            RingRun(first: ArcID(0), count: 5_462, owner: NodeID(1)),
            RingRun(first: ArcID(5_462), count: 1, owner: NodeID(2)),
            RingRun(first: ArcID(5_463), count: 10_921, owner: NodeID(3)),
        ]
        let cluster = try TestCluster([["GET /admin/v1/ring?arcs=1": [Self.reply(ring)]]])
        let (status, output, _) = cluster.run("ring", "--arcs")
        #expect(status == .good)
        #expect(
            output.hasSuffix(
                """

                FIRST   LAST   ARCS  OWNER
                    0   5461   5462  n1
                 5462   5462      1  n2
                 5463  16383  10921  n3

                """))
    }

    @Test("ring shows the newest ring of a node that is not fenced, and names the other nodes")
    func choosesNewest() throws {
        let cluster = try TestCluster([
            Self.answering(Self.ring(from: 1, epoch: 9, isFenced: true)),
            Self.answering(Self.ring(from: 2, epoch: 7)),
            Self.answering(Self.ring(from: 3, epoch: 8)), nil,
        ])
        let (status, output, errors) = cluster.run("ring")
        #expect(status == .good)
        #expect(output.hasPrefix("ring at epoch 8, as reported by n3"))
        #expect(output.contains(" fenced    http://127.0.0.1:201"))
        let port = cluster.adminPorts[3]
        #expect(
            errors == """
                node 4: connect 127.0.0.1:\(port): Connection refused. Is the node running?
                node 1 is fenced: its tables may be out of date
                node 2 has older tables

                """)
    }

    @Test("ring exits with 1 if only fenced nodes answer or the tree's ring cannot be decoded")
    func uncertain() throws {
        let fenced = try TestCluster([
            Self.answering(Self.ring(from: 1, isFenced: true)), nil,
        ])
        let (status, output, _) = fenced.run("ring")
        #expect(status == .bad)
        #expect(output.hasPrefix("ring at epoch 7, as reported by n1"))
        var ring = Self.ring(from: 1)
        ring.undecodable = ["/rookery/ring"]
        let damaged = try TestCluster([Self.answering(ring)])
        let second = damaged.run("ring")
        #expect(second.status == .bad)
        #expect(
            second.errors == "node 1 cannot decode /rookery/ring and uses its previous value\n")
        let down = try TestCluster([nil, nil])
        let port = down.adminPorts[0]
        for words in [["ring"], ["ring", "owner", "17"], ["placement"]] {
            let (status, output, errors) =
                words.count == 1 ? down.run(words[0]) : down.run(words[0], words[1], words[2])
            #expect(status == .unreachable)
            #expect(output.isEmpty)
            #expect(errors.hasPrefix("node 1: connect 127.0.0.1:\(port): Connection refused"))
        }
    }

    // MARK: Owners

    private static func owner(
        _ user: UInt64, isFenced: Bool = false
    ) -> AdminResponder.Reply {
        reply(
            RingOwnerStatus(
                user: UserID(user), arc: ArcID(10_611), owner: NodeID(2),
                url: "http://127.0.0.1:202", epoch: RingEpoch(8), node: NodeID(1),
                isFenced: isFenced))
    }

    @Test("an owner is shown with the arc, its URL and the node that reported it")
    func showsOwner() throws {
        let request = "GET /admin/v1/ring/owner?user=17"
        let cluster = try TestCluster([
            [Self.request: [Self.reply(Self.ring(from: 1))], request: [Self.owner(17)]]
        ])
        let (status, output, errors) = cluster.run("ring", "owner", "17")
        #expect(status == .good)
        #expect(errors.isEmpty)
        #expect(
            output == """
                user         u17
                arc          10611 (the part of the ring to which the user's id hashes)
                home node    n2
                url          http://127.0.0.1:202
                epoch        8 (the version of the ring)
                reported by  n1

                """)
        #expect(cluster.run("ring", "owner", "u17", "--id").output == output)
        #expect(
            cluster.run("ring", "owner", "17", "--json").output == """
                {"user":"17","arc":10611,"owner":2,"url":"http://127.0.0.1:202","epoch":8,"node":1,\
                "fenced":false}

                """)
    }

    @Test("a user is found by number or by name")
    func findsUser() throws {
        let rejection = Scripts.rejection(404, "not_found", "no such user")
        let cluster = try TestCluster([
            [
                Self.request: [Self.reply(Self.ring(from: 1))],
                "GET /admin/v1/ring/owner?name=anna": [Self.owner(4), rejection],
                "GET /admin/v1/ring/owner?name=17": [Self.owner(5)],
            ]
        ])
        #expect(cluster.run("ring", "owner", "anna").output.hasPrefix("user         u4\n"))
        #expect(cluster.run("ring", "owner", "17", "--name").output.hasPrefix("user         u5\n"))
        let (status, output, errors) = cluster.run("ring", "owner", "anna")
        #expect(status == .bad)
        #expect(output.isEmpty)
        #expect(errors == "node 1: no such user (not_found)\n")
        #expect(cluster.run("ring", "owner", "anna", "--id").status == .usage)
        #expect(cluster.run("ring", "owner", "1", "--id", "--name").status == .usage)
        #expect(cluster.run("ring", "owner").status == .usage)
    }

    @Test("ring owner warns of a home node that does not answer")
    func warnsOfSilentOwner() throws {
        let request = "GET /admin/v1/ring/owner?user=17"
        let cluster = try TestCluster([
            [Self.request: [Self.reply(Self.ring(from: 1))], request: [Self.owner(17)]], nil,
        ])
        let (status, output, errors) = cluster.run("ring", "owner", "17")
        #expect(status == .good && output.contains("home node    n2\n"))
        #expect(errors == "n2 does not answer: if it stays down, its users get another home node\n")
    }

    @Test("ring owner queries the node with the newest ring that is not fenced")
    func asksBest() throws {
        let request = "GET /admin/v1/ring/owner?user=17"
        let cluster = try TestCluster([
            Self.answering(Self.ring(from: 1, epoch: 9, isFenced: true)),
            Self.answering(Self.ring(from: 2, epoch: 7)),
            [Self.request: [Self.reply(Self.ring(from: 3, epoch: 8))], request: [Self.owner(17)]],
        ])
        #expect(cluster.run("ring", "owner", "17").status == .good)
        let alone = try TestCluster([
            [
                Self.request: [Self.reply(Self.ring(from: 1, isFenced: true))],
                request: [Self.owner(17, isFenced: true)],
            ]
        ])
        let (status, output, errors) = alone.run("ring", "owner", "17")
        #expect(status == .bad)
        #expect(output.hasPrefix("user         u17\n"))
        #expect(errors == "node 1 is fenced: its ring may be out of date\n")
    }

    // MARK: Placement

    private static func placement(
        from node: UInt16 = 1, isFenced: Bool = false
    ) -> PlacementStatus {
        func group(
            _ number: UInt32, _ voters: [UInt16], _ assigned: [UInt16]?, leader: UInt16?
        ) -> GroupPlacement {
            let isMessages = number >= 100
            return GroupPlacement(
                group: ReplicaGroupID(number),
                kind: isMessages ? .messages : number == 0 ? .coordination : .membership,
                shard: isMessages ? ShardID(UInt16(number - 100)) : nil,
                partitions: number == 100 ? 513 : isMessages ? 511 : 0,
                assignment: assigned.map { assigned in
                    GroupPlacement.Assignment(
                        epoch: 4, voters: assigned.map { NodeID($0) },
                        preferred: NodeID(assigned[0]))
                },
                voters: voters.map { NodeID($0) }, leader: leader.map { NodeID($0) })
        }
        return PlacementStatus(
            node: NodeID(node), isFenced: isFenced, partitionsEpoch: 1,
            groups: [
                group(0, [1, 2, 3], [1, 2, 3], leader: 1), group(1, [1, 2, 3], nil, leader: nil),
                group(100, [1, 2, 3], [2, 3, 4], leader: 2),
                group(101, [1, 2, 3], [1, 2, 3], leader: 3),
                group(102, [1, 2, 3], [1, 2, 3], leader: nil),
            ])
    }

    @Test("placement shows assigned and actual voters, and where they differ")
    func showsPlacement() throws {
        let request = "GET /admin/v1/placement"
        let cluster = try TestCluster([
            [request: [Self.reply(Self.placement(isFenced: true))]],
            [request: [Self.reply(Self.placement(from: 2))]],
        ])
        let (status, output, errors) = cluster.run("placement")
        #expect(status == .good)
        #expect(errors == "node 1 is fenced: its tables may be out of date\n")
        #expect(
            output == """
                placement as reported by n2: 1024 partitions in 3 message groups of 511 to 513, epoch 1

                GROUP  KIND          PARTITIONS  EPOCH  ASSIGNED  VOTERS    PREFERRED  LEADER  STATE
                g0     coordination           -      4  n1 n2 n3  n1 n2 n3  n1         n1      in place
                g1     membership             -      -  -         n1 n2 n3  -          -       unassigned
                g100   messages             513      4  n2 n3 n4  n1 n2 n3  n2         n2      moving
                g101   messages             511      4  n1 n2 n3  n1 n2 n3  n1         n3      led elsewhere
                g102   messages             511      4  n1 n2 n3  n1 n2 n3  n1         -       no leader

                """)
        let json = cluster.run("placement", "--json")
        #expect(json.output == (Self.placement(from: 2).encoded().text ?? "") + "\n")
    }
}
