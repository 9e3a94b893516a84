public import Base
internal import ChatTypes
internal import MembershipWire
internal import Settings

// Ends the credentials of all of a group's accounts at once.
//
// Suppose that Anna ends a stolen log-in at noon, and in the evening last night's backup is
// restored. The state no longer says that this log-in has ended, nor which other ones have. So the
// timeline of a restore or a recovery ends them all.
extension MembershipMachine {
    /// The number that the signatures of tokens and of mailed codes cover.
    public var tokenEpoch: TokenEpoch { restores.tokenEpoch }

    /// The name of the bot of each server key that waits for the operator's confirmation.
    public var botsOfSuspendedKeys: [String] {
        validKeys.filter { $0.key.isSuspended }.map { $0.key.name }
    }

    /// Invalidates all tokens and mailed codes, and removes what a thief of a token may have left:
    /// push tokens and key packages. Server keys stay valid, and keep theirs.
    mutating func voidTokens(in timeline: Timeline, under format: ClusterFormat) {
        beginTokenEpoch(in: timeline)
        endAllPush()
        for index in 0..<users.count where !apps.isBot(user(at: index)) {
            users[index].devices.endListedLogIns()
            guard format.has(.voidedKeyPackages), users[index].keyPackages != nil else { continue }
            users[index].keyPackages?.dropAll()
        }
    }

    /// Ends the credentials whose revocation may be lost. Server keys are only suspended, so that
    /// an app's server needs no new secret during an outage.
    mutating func endCredentials(afterLossIn timeline: Timeline, under format: ClusterFormat) {
        guard format.has(.endedCredentials) else { return }
        let epoch: TokenEpoch = restores.tokenEpoch
        voidTokens(in: timeline, under: format)
        if isPlanted(.lossKeepsTokens) { restores.tokenEpoch = epoch }
        for place in apps.keys.indices {
            apps.keys[place].key.isSuspended = true
            // A notification needs no key, so the push token of a leaked key must go too.
            guard let index = index(of: apps.keys[place].key.bot) else { continue }
            changeDevices(of: index) { $0.removePush { _ in true } }
        }
        // Other groups must hear that the push tokens are free, but no caller waits for that.
        var effects: [MembershipEffect] = []
        _ = takeConsequences(into: &effects)
        effectsOfRules += effects
    }

    mutating func beginTokenEpoch(in timeline: Timeline) {
        var writer = ByteWriter()
        writer.write(timeline, applied.index, applied.time)
        restores.tokenEpoch = TokenEpoch(max(1, XXH64.hash(writer.take())))
    }
}
