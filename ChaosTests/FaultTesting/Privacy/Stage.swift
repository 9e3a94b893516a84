public import Base

/// The scenes of a run. They play at the same time, beside the clients of the `Workload`, and
/// `PrivacyHolds` judges their records. In a plan with `push`, `NotificationsAreRight` does.
///
/// A checker that only forbids would pass if nothing were shown at all. So after the faults, a last
/// scene among friends shows each kind of content. `--verbose` prints each act and frame after
/// `scene N:`. The scenes do not try server keys, long polling, `accounts.reach: "shared_chat"` or
/// the end of the day after a decline.
///
/// With `push`, three last scenes show a case of each rule. `--verbose` prints each request after
/// `pushes` or `posts`. The run ends when all that is owed has arrived and all positions have
/// moved, except in chats with a device that fails for ever.
public struct Stage: Sendable {
    private static let lastScenesMaximum = 4

    /// The client index that all scenes share in their `ClientWorld`.
    public let client: Int
    public private(set) var hasBegun: Bool
    /// All running nodes have applied the changes of accounts that were answered before this time.
    public var accountsApplied: WorldTime?
    private let plan: FaultPlan
    private var random: SeededRandom
    private var scenes: [Scene] = []
    private var hookBodies: [HookBody] = []
    /// When the first scene after the faults began.
    private var calmSince: WorldTime?

    public init(plan: FaultPlan, client: Int, chance: Chance) {
        (self.plan, self.client, hasBegun) = (plan, client, plan.scenes == 0)
        random = chance.stream(.scenes)
    }

    public var isIdle: Bool { hasBegun && scenes.allSatisfy { $0.dueAt == nil } }

    /// Describes the scenes that still play, for the report of a run that does not complete.
    public var unfinished: String {
        scenes.filter { $0.dueAt != nil }.map {
            "scene \($0.record.number) is at \($0.record.deeds.last?.sentence ?? "its start"); "
        }.joined()
    }

    /// Spreads the starts of the scenes over the next two thirds of the time of the faults. Scenes
    /// that wait for notifications are longer, and begin within one third.
    public mutating func begin(_ world: inout some ClientWorld) {
        hasBegun = true
        let latest = plan.faultSeconds * Nanoseconds.second * (plan.hasPush ? 1 : 2) / 3
        for number in 0..<plan.scenes {
            let script =
                plan.hasPush ? Script.notifying(number, &random) : .numbered(number, &random)
            add(script, at: world.now.advanced(by: random.within(1...latest)), &world)
        }
    }

    /// Plays a scene after the faults in which friends do all that is allowed. Without it, a
    /// cluster that shows nothing to anybody would pass.
    public mutating func playLastScene(_ world: inout some ClientWorld) {
        guard plan.scenes > 0 else { return }
        calmSince = calmSince ?? world.now
        let scripts: [Script] =
            plan.hasPush
            ? [.absence(&random), .endingTokens(&random), .strangers(&random)] : [.friends]
        for script in scripts { add(script, at: world.now.advanced(by: 1), &world) }
    }

    /// The chats whose notifications never end, since one device fails for ever.
    public var heldChats: [ChatID] {
        scenes.flatMap { scene -> [ChatID] in
            let model = NotificationModel(scene.record)
            return model.messages.filter { model.hasFailingDevice(in: $0.talk) }.compactMap {
                scene.record.chats[$0.talk].flatMap { UInt64($0) }.map(ChatID.init(rawValue:))
            }
        }
    }

    /// Whether the run must go on because a notification is still due. A late fault or a
    /// `Retry-After` may keep the last scenes from reaching all situations that the checker needs.
    /// This function then plays them again.
    public mutating func awaitsNotifications(
        after calls: [ReceiverCall], _ world: inout some ClientWorld
    ) -> Bool {
        guard plan.hasPush else { return false }
        let checker = notifications(calls)
        if checker.isWaiting { return true }
        let finding = checker.finding
        guard finding.violations.isEmpty, !finding.doubts.isEmpty,
            scenes.count - plan.scenes < 3 * Self.lastScenesMaximum
        else { return false }
        playLastScene(&world)
        return true
    }

    private func notifications(_ calls: [ReceiverCall]) -> NotificationsAreRight {
        NotificationsAreRight(
            scenes.map(\.record), calls: calls, calmSince: calmSince,
            accountSplitsCount: plan.accountSplits)
    }

    private mutating func add(
        _ script: Script, at start: WorldTime, _ world: inout some ClientWorld
    ) {
        let own = random.stream(UInt64(scenes.count))
        scenes.append(Scene(script, number: scenes.count, client: client, random: own, at: start))
        world.wake(client, at: start)
    }

    /// Called when an action of a scene is due.
    public mutating func run(_ world: inout some ClientWorld) {
        for index in scenes.indices {
            if let due = scenes[index].dueAt, due <= world.now { scenes[index].run(&world) }
        }
        // Play the last scene again if it had no resumed session with a text. A late fault or a
        // change of the user's home node may have ended that session.
        guard !plan.hasPush, (1..<Self.lastScenesMaximum).contains(scenes.count - plan.scenes),
            let last = scenes.last, last.dueAt == nil,
            !last.record.frames.contains(where: { $0.isResumed && $0.value["text"] != nil })
        else { return }
        playLastScene(&world)
    }

    /// Called for each event of a scene's connection.
    public mutating func take(_ delivery: ClientDelivery, _ world: inout some ClientWorld) {
        let number = Int(delivery.connection.id.rawValue >> Scene.connectionBits)
        scenes[number].accountsApplied = accountsApplied
        scenes[number].take(delivery, &world)
    }

    /// Called for each request that reaches the hook.
    public mutating func record(_ body: HookBody) { hookBodies.append(body) }

    /// Nil in a run without scenes.
    public func finding(calls: [ReceiverCall]) -> Finding? {
        guard !scenes.isEmpty else { return nil }
        var finding =
            plan.hasPush
            ? notifications(calls).finding
            : PrivacyHolds.finding(
                in: scenes.map(\.record), hook: hookBodies, hasRegions: plan.hasRegions,
                hasRollingUpgrade: plan.hasRollingUpgrade)
        finding.violations += scenes.flatMap(\.violations)
        return finding
    }
}
