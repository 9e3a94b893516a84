import Admin
import AdminWire
import Base
import ClusterRequests
import CrossGroup
import Gateway
import HistoryStorage
import Monitoring
import NodeReplicas
import Placement

/// Runs the operations of the admin port, and carries out their directives. An operation consists
/// of *steps* (`AdminSteps`), which return directives and go on when a response arrives.
extension NodeInstance {
    /// Sends the waiting responses, starts the work that operations have asked for, and starts the
    /// next operation.
    mutating func serveAdmins(at moment: Moment, into directives: inout [NodeDirective]) {
        let answerer = Answerer(plan.node, of: peers.clusterID)
        var output: [AdminServer.Directive] = []
        // The `Date` header has this node's own clock, because `clusterctl status` compares the
        // nodes' dates.
        admin.call { $0.sendResponses(as: answerer, at: moment.wall, into: &output) }
        directives += output.map(NodeDirective.init)
        output = []
        for (key, notice) in admin.call({ $0.pushTests.takeNotices() }) {
            startWork(.push(notice), for: .pushTest(key), into: &directives)
        }
        sendTestMail(at: moment, into: &directives)
        startDigests(at: moment, into: &directives)
        while let (connection, request) = admin.call({ $0.takeObjectRequest() }) {
            startWork(.bucket(request), for: .admin(connection), into: &directives)
        }
        let (pages, now) = (monitor.read { $0.pages }, agreed(moment))
        let next = admin.call { $0.takeOperation(pages: pages, at: now, into: &output) }
        directives += output.map(NodeDirective.init)
        guard let (connection, steps) = next else { return }
        // `AwaitFormat` wraps an operation that has not begun, and may have kept it waiting. The
        // operation must not begin after its operator has left, perhaps to ask another node.
        if steps is AwaitFormat, !admin.read({ $0.has(connection) }) { return }
        start(steps, for: connection, at: moment)
    }

    mutating func respond(_ answer: AdminAnswer, toOperator connection: ConnectionID) {
        admin.call { $0.respond(answer, to: connection) }
    }

    private mutating func start(
        _ steps: some AdminSteps, for connection: ConnectionID, at moment: Moment
    ) {
        var steps = steps
        let wanted = steps.start(on: view(for: steps, at: moment), at: moment)
        carryOut(wanted, of: steps, for: connection, at: moment)
    }

    /// Gives a replica group's response to the operation of `connection`, which waits for it.
    mutating func continueOperation(
        of connection: ConnectionID, with response: ClusterResponse, at moment: Moment
    ) {
        // The response to a change of an account can carry a security notice for its user. Send
        // that notice even if the operator has disconnected.
        var response = response
        gateway.call { response = $0.takeNotice(from: response, at: moment, into: &$1) }
        guard let steps = admin.call({ $0.takeWaiting(of: connection) }) else { return }
        continueSteps(steps, of: connection, with: response, at: moment)
    }

    private mutating func continueSteps(
        _ steps: some AdminSteps, of connection: ConnectionID, with response: ClusterResponse,
        at moment: Moment
    ) {
        var steps = steps
        let wanted =
            steps.next(response, on: view(for: steps, at: moment)) ?? [
                AdminDirective(failing: response)
            ]
        // If the operator has left, the operation ends. What it has changed is still audited.
        let kept = admin.read { $0.has(connection) } ? wanted : wanted.filter(\.isAudited)
        carryOut(kept, of: steps, for: connection, at: moment)
    }

    /// The argument through which the steps read the node. Steps of this module get the node
    /// itself. The module `Admin` cannot name the node's type, so its steps get `AdminFacts`.
    private func view<Steps: AdminSteps>(for steps: Steps, at moment: Moment) -> Steps.Node {
        guard let view = self as? Steps.Node ?? adminFacts(at: moment) as? Steps.Node else {
            unreachable("\(Steps.self) reads neither the node nor its facts")
        }
        return view
    }

    private func adminFacts(at moment: Moment) -> AdminFacts {
        var facts = AdminFacts(
            of: plan.node, plan.settings, replicas: replicas, ring: ring,
            partitions: tables.partitions, accounts: tables.accounts, limits: limits)
        (facts.clusterID, facts.format) = (tables.clusterID, tables.format)
        (facts.agreedTime, facts.clientTime) = (agreed(moment).wall, clientTime(at: moment))
        facts.isTestingMail = admin.read { $0.mailTest != nil }
        facts.hasAllPushTests = admin.read { $0.pushTests.isFull }
        return facts
    }

    private mutating func carryOut(
        _ wanted: [AdminDirective], of steps: any AdminSteps, for connection: ConnectionID,
        at moment: Moment
    ) {
        let now = moment.monotonic
        for directive in wanted {
            switch directive {
            case .respond(let answer): respond(answer, toOperator: connection)
            case .ask(let request):
                admin.call { $0.keepWaiting(steps, of: connection) }
                // A user's chat list is gathered by the code that serves the gateway's lists. The
                // number `list` leads its result back to this operation.
                if case .list = request {
                    let list = admin.call { $0.beginList(for: connection) }
                    submit(request, for: .gateway(list), at: moment)
                } else {
                    submit(request, for: .admin(connection), at: moment)
                }
            case .tell(let request): submit(request, for: .unawaited, at: moment)
            case .audit: record(steps.change, .done)
            case .auditResult(let result): record(steps.change, result)
            case .survey(let next):
                admin.call { $0.suspend(next, of: connection) }
                gather(for: .operation(connection), at: moment)
            case .write(let operations, let next):
                admin.call { $0.suspend(next, of: connection) }
                writeTables(operations, for: .order(for: connection), at: moment)
            case .request(let action, let address, let next):
                admin.call { $0.suspend(next, of: connection) }
                admin.call { $0.send(ObjectRequest(action, at: address), for: connection) }
            case .refuse(let status, let error):
                record(steps.change, .failed(error.message))
                respond(AdminAnswer(status: status, body: error.encoded()), toOperator: connection)
            case .run(let other): start(other, for: connection, at: moment)
            case .runSoon(let other): admin.call { $0.postpone(other, of: connection, at: now) }
            case .beginScrub: history.beginScrub(at: now)
            case .foundCluster: foundCluster(at: moment)
            case .digestGroups: admin.call { $0.digests.add(connection) }
            case .keepReadiness(let readiness): admin.call { $0.readiness = readiness }
            case .report:
                let body = report(at: moment).encoded()
                respond(AdminAnswer(status: 200, body: body), toOperator: connection)
            case .issueToken(let user, let device, let epoch):
                let token = IssuedToken(
                    for: user, on: device, in: epoch, by: plan, at: clientTime(at: moment),
                    random: &random)
                respond(AdminAnswer(status: 201, body: token.encoded()), toOperator: connection)
            case .gather(let request): gather(for: .request(request, connection), at: moment)
            case .scrape: scrape(for: connection, at: moment)
            case .readTree(let subject): readTree(subject, for: connection, at: moment)
            case .changeGroup(let group, let change):
                changeGroup(group, change, for: connection, at: moment)
            case .changeSetting(let setting): changeSetting(setting, for: connection, at: moment)
            case .upgrade(let step, let order):
                let change: TableOrder = TableOrder.upgrade(step, order, on: self, for: connection)
                carryOutOrder(change, at: moment)
            case .backup(let request): serve(request, for: connection, at: moment)
            case .readFile(let part): backup.serve(part, from: history, for: connection)
            case .rebuild(let request):
                rebuilder.call { $0.handle(.requested(request, by: connection), at: now) }
            case .testPush(let test): admin.call { $0.pushTests.begin(test, for: connection) }
            case .testMail(let recipient):
                admin.call { $0.mailTest = .unsent(to: recipient, for: connection) }
            }
        }
    }

    private mutating func changeSetting(
        _ setting: SettingsStatus.Setting, for connection: ConnectionID, at moment: Moment
    ) {
        let status = SettingsStatus(plan, tables: tables, isFenced: isFenced)
        let order = TableOrder.change(
            setting, from: status, tables: tables, replicas: replicas, for: connection)
        carryOutOrder(order, at: moment)
    }

    /// Records an operator's change for the audit log.
    private mutating func record(_ change: AuditedChange.Request?, _ result: AuditedChange.Result) {
        if let change { observations.append(.audit(AuditedChange(change, result))) }
    }

    // MARK: Test mails

    private mutating func sendTestMail(at moment: Moment, into directives: inout [NodeDirective]) {
        guard case .unsent(let recipient, let connection) = admin.read({ $0.mailTest }) else {
            return
        }
        var mail: Mail?
        gateway.call { gateway, _ in mail = gateway.testMail(to: recipient, at: moment.wall) }
        guard let mail else { unreachable("a mail test on a node without a mail server") }
        admin.call { $0.mailTest = .running }
        startWork(.mail(mail), for: .mailTest(connection), into: &directives)
    }

    mutating func testMailEnded(
        with failure: DeliveryFailure?, for connection: ConnectionID, at now: Instant
    ) {
        gateway.call { gateway, _ in gateway.testMailEnded(with: failure, at: now) }
        admin.call { $0.mailTest = .ended(failure, for: connection) }
    }

    // MARK: Backups

    private mutating func serve(
        _ request: BackupRequest, for connection: ConnectionID, at moment: Moment
    ) {
        let facts = BackupSource.Facts(isRegistered: isConfirmed, led: ledGroups)
        backup.serve(request, for: connection, facts, history, replicas, at: moment.monotonic)
        history.isMergingPaused = backup.isOpen
    }

    /// Gives a response about an attachment to the client's call or the clean-up (sweep) that waits
    /// for it. While a backup captures the groups' states, the response is held back until the
    /// capture is over: see `BackupSource`.
    mutating func passOn(_ response: BackupSource.HeldResponse, at moment: Moment) {
        if !backup.holds(response) { resume(response, at: moment) }
    }

    private mutating func resume(_ held: BackupSource.HeldResponse, at moment: Moment) {
        switch held {
        case .attachmentHold(let request, let response): answer(request, with: response, at: moment)
        case .sweep(let response):
            let wanted = sweeps.call { $0.answered(response, replicas, tables.partitions) }
            carryOut(wanted, at: moment)
        }
    }

    mutating func carryOutBackup(at moment: Moment, into directives: inout [NodeDirective]) {
        for directive in backup.takeDirectives() {
            switch directive {
            case .confirm(let group, let number):
                let isTree: Bool = group == GroupNumbers.coordination
                submit(
                    isTree ? .treeIndex : .counts(of: group), for: .backup(number, group),
                    at: moment)
            case .began: record(.backup, .begun)
            case .recordAttempt: recordBackupAttempt(at: moment)
            case .recordCompletion(let connection):
                let time = agreed(moment).wall
                carryOutOrder(.recordBackup(at: time, tables: tables, for: connection), at: moment)
            case .respond(let connection, let runs):
                var status = BackupStatus(cluster: plan.cluster, tables: tables)
                (status.captures, status.runs) = (backup.captures, runs)
                respond(AdminAnswer(status: 200, body: status.encoded()), toOperator: connection)
            case .answer(let answer, let connection): respond(answer, toOperator: connection)
            case .copy(let step, let object, let connection):
                let purpose = BackupWork.copying(for: connection, orElse: object)
                startWork(.history(step), for: .backup(purpose), into: &directives)
            case .fetch(let object, let connection):
                let purpose = BackupWork.copying(for: connection, orElse: nil)
                startWork(.bucket(object), for: .backup(purpose), into: &directives)
            case .remove(let change): removeFromOutbox(change, at: moment)
            case .resume(let response): resume(response, at: moment)
            case .encode(let encoding, let group, let number):
                startWork(
                    .restore(encoding), for: .backup(.encoding(group, backup: number)),
                    into: &directives)
            case .release(let state): startWork(.release(state), for: .release, into: &directives)
            }
        }
    }
}

extension NodeDirective {
    fileprivate init(_ directive: AdminServer.Directive) {
        switch directive {
        case .send(let connection, let bytes): self = .sendToClient(connection, bytes)
        case .close(let connection): self = .closeClient(connection)
        }
    }
}
