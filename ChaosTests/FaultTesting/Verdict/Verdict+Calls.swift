extension Verdict {
    /// The checkers of roles, invites, bans and keys, of retried commands, and of cursors.
    public static func ofCalls(_ history: History) -> [Finding] {
        [
            RevokedStaysOut.finding(in: history), CommandsApplyOnce.finding(in: history),
            CursorsConverge.finding(in: history),
        ].compactMap(\.self)
    }
}
