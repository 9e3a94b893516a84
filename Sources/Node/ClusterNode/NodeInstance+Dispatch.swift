import Admin
import Base
import ClusterRequests
import Controller
import CrossGroup
import EntryDelivery
import Gateway
import HistoryStorage
import Hooks
import MembershipWire
import Monitoring
import NodeReplicas
import Replication
import Settings

/// Directives of one component become calls of others. Each `carryOut...` function handles the
/// directives of one component.
extension NodeInstance {
    /// Carries out directives until no component has any. The order is by layer, beginning with
    /// storage.
    mutating func dispatch(at moment: Moment, into directives: inout [NodeDirective]) {
        while true {
            if storage.hasDirectives {
                carryOutStorage(at: moment, into: &directives)
            } else if rollback.hasDirectives {
                carryOutRollback(at: moment, into: &directives)
            } else if history.hasDirectives {
                carryOutHistory(at: moment, into: &directives)
            } else if replicas.hasDirectives {
                carryOutReplicas(at: moment, into: &directives)
            } else if peers.hasDirectives {
                carryOutPeers(at: moment, into: &directives)
            } else if accountRequests.hasDirectives {
                carryOutAccountRequests(at: moment)
            } else if router.hasDirectives {
                carryOutRouter(at: moment)
            } else if outboxes.hasDirectives {
                carryOutOutboxes(at: moment)
            } else if crossPartitionDispatcher.hasWork, !backup.isHoldingCrossPartitionCommands {
                sendCrossPartitionCommands(at: moment)
            } else if revocations.hasDirectives {
                carryOutRevocations(at: moment)
            } else if chatRequests.hasDirectives {
                carryOutChatRequests(at: moment)
            } else if delivery.hasDirectives {
                carryOutDelivery(at: moment)
            } else if gateway.hasDirectives {
                carryOutGateway(at: moment, into: &directives)
            } else if hooks.hasDirectives {
                carryOutHooks(at: moment, into: &directives)
            } else if coordination?.hasDirectives == true {
                carryOutCoordination(at: moment, into: &directives)
            } else if controller?.hasDirectives == true {
                carryOutController(at: moment)
            } else if backup.hasDirectives {
                carryOutBackup(at: moment, into: &directives)
            } else if bucketMaintenance.hasDirectives {
                carryOutBucket(at: moment, into: &directives)
            } else if rebuilder.read({ $0.hasDirectives }) {
                carryOutRebuilder(at: moment, into: &directives)
            } else if reconciler.read({ $0.trials.hasWork }) {
                // `reconciler` manages the leaders and voters of replica groups. Its trials split a
                // copy of a large group's state, to see whether a real split would help.
                carryOutSplitTrial(into: &directives)
            } else if monitor.read({ $0.gatherings.hasEnded }) {
                // A gathering collects each node's part of the answer to an operator's request.
                decodeGathering(into: &directives)
            } else if admin.read({ $0.hasWork }) {
                serveAdmins(at: moment, into: &directives)
            } else if !observations.isEmpty {
                passOnObservations(at: moment, into: &directives)
            } else if !proposeAudit(at: moment) {
                break
            }
        }
    }

    /// Emits the collected observations. Operators' changes among them also go into the audit log.
    private mutating func passOnObservations(
        at moment: Moment, into directives: inout [NodeDirective]
    ) {
        for observation in observations {
            directives.append(.observe(observation))
            if case .audit(let change) = observation {
                let time = clientTime(at: moment)
                audit.call { $0.add(change, at: time) }
            }
        }
        observations.removeAll(keepingCapacity: true)
    }

    /// Proposes the next batch of the audit log, and returns whether one was due. A retry needs no
    /// timer, because heartbeats make the node call this often enough.
    private mutating func proposeAudit(at moment: Moment) -> Bool {
        guard audit.read({ $0.hasWork }), tables.isFormatServed, plan.membershipGroup != nil,
            let batch = audit.call({ $0.takeBatch(at: moment.monotonic) })
        else { return false }
        submit(.record(.app(.audit(batch))), for: .audit, at: moment)
        return true
    }

    /// Starts the purges that are due, the search for unused attachments (a sweep), a page of an
    /// abandoned deletion, and the repairs between groups after a recovery. Call it about once a
    /// second.
    mutating func startSweepsAndRepairs(at moment: Moment) {
        guard isConfirmed, stopping == nil, tables.isFormatServed else { return }
        // `now` has the wall time on which the nodes agree. `reached` is the time that the clocks
        // of most nodes have reached, beyond which no purge may go.
        let (now, reached) = (agreed(moment), peers.reachedTime(at: moment))
        let wanted = sweeps.call { [settings = plan.settings.history] in
            $0.timeDidAdvance(to: now, reached: reached, replicas, tables.partitions, settings)
        }
        carryOut(wanted, at: moment)
        moveRemovedHooks(at: moment)
        if let command = abandonedDeletions.nextCommand(
            in: replicas, requestTimeout: plan.settings.router.requestTimeout, at: moment.monotonic)
        {
            submit(.record(command), for: .unawaited, at: moment)
        }
        // `chatReconciler` repairs the data on which two groups disagree after one has lost
        // entries.
        for (group, next) in chatReconciler.start(replicas, tables.forReconciler) {
            submit(next, for: .reconciliation(group), at: moment)
        }
    }

    mutating func carryOut(_ wanted: [SweepRound.Directive], at moment: Moment) {
        for directive in wanted {
            switch directive {
            case .ask(let request): submit(request, for: .sweep, at: moment)
            case .propose(let command, let group):
                submit(.groupCommand(command, group), for: .unawaited, at: moment)
            }
        }
    }

    // MARK: Workers

    /// Hands a job to a worker thread. `handleWork` gets the result, and `purpose` tells it whom
    /// the result is for.
    mutating func startWork(
        _ request: WorkRequest, for purpose: PendingWork.Purpose,
        into directives: inout [NodeDirective]
    ) {
        let id = work.begin(for: purpose)
        if case .history(let step) = request { storage.watch.began(id, as: DiskWork(step.urgency)) }
        directives.append(.work(id, request))
    }

    /// Passes a worker's result to the component that has asked for it. `restored` is the result of
    /// any job that returns a value of its own type, not only of restoring a snapshot.
    mutating func handleWork(
        _ work: WorkID, _ result: WorkResult, at moment: Moment,
        into directives: inout [NodeDirective]
    ) {
        guard let purpose = self.work.end(work) else { return }
        // A worker frees a large value, which would take too long on the event loop.
        func release(_ state: any Sendable) {
            startWork(.release(state), for: .release, into: &directives)
        }
        switch (purpose, result) {
        case (.gateway(let request), let result):
            gateway.call {
                $0.workDone(request, GatewayWorkResult(result), at: moment, into: &$1)
            }
            if case .posted(let answer) = result { postponeEvents(after: answer, at: moment) }
        case (.snapshot(let group, let replica, let purpose), .encoded(let bytes)):
            // The replica may have been removed since, and another one created.
            guard replicas.replicaID(of: group) == replica else { return release(bytes) }
            drive(group, .snapshotEncoded(bytes, purpose), at: moment)
        case (.restoration(let group, let replica, let position), .restored(let state)):
            guard replicas.replicaID(of: group) == replica else { return release(state) }
            drive(group, .snapshotRestored(state, position), at: moment)
        case (.successor(let parent, let replica), .restored(let image as SuccessorImage)):
            guard replicas.replicaID(of: parent) == replica, !replicas.knows(image.material.group)
            else { return release(image) }
            storage.begin(image, as: replica)
        case (.splitTrial, .restored(let gain as GroupSize)):
            // `gain` says by how much a split's larger successor would be smaller than the group.
            reconciler.call { [groups = replicas.groups] in
                $0.trials.end(with: gain, keeping: groups)
            }
        case (.digests, let result): digestsEnded(with: result)
        case (.gathering, .restored(let outcome as GatheringWork.Outcome)):
            // A worker has decoded the nodes' answers to an operator's request.
            gatheringDecoded(outcome, at: moment)
        case (.rebuild(let rebuild), .restored(let outcome as RebuiltImage.Outcome)):
            rebuilder.call { $0.handle(.made(rebuild, outcome), at: moment.monotonic) }
        case (.history(let job), .bucket(let result, _)):
            history.completed(job, with: result, at: moment.monotonic)
        case (.history(let job), .history(let result)):
            history.completed(job, with: result, at: moment.monotonic)
        case (.maintenance(let ticket), let result):
            guard case .bucket(let answer, let lifecycle) = result else {
                unreachable("the bucket gave \(result)")
            }
            continueBucket(ticket, with: .answered(answer, expiry: lifecycle.expiry), at: moment)
        case (.hook(let request), .posted(let answer)):
            hookAnswered(request, with: answer, at: moment)
        case (.hook(let request), .pushed(let answer)):
            hooks.handle(.pushed(answer), for: request, at: agreed(moment))
        case (.pushTest(let key), .pushed(let answer)):
            admin.call { $0.pushTests.receive(answer, for: key) }
        case (.admin(let connection), .bucket(let result, let lifecycle)):
            _ = admin.call { $0.resume(connection, with: .object(result, lifecycle)) }
        case (.mailTest(let connection), .mailed(let failure)):
            testMailEnded(with: failure, for: connection, at: moment.monotonic)
        case (.backup(let work), let result): backup.completed(work, with: result)
        case (.release, .released): break
        case (.snapshot, _), (.restoration, _), (.release, _), (.reading, _), (.lookup, _),
            (.history, _), (.hook, _), (.pushTest, _), (.download, _), (.coldBytes, _),
            (.successor, _), (.splitTrial, _), (.gathering, _),
            (.rebuild, _), (.mailTest, _), (.admin, _):
            unreachable("a worker answered \(purpose) with \(result)")
        }
    }
}
