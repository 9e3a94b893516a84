public import Base

extension MachineRules {
    /// The retention to use when these rules, which the cluster's tables ask for, replace the rules
    /// in a group's log (`logged`).
    ///
    /// A recovery of the coordination group can lose a change of the retention that this group has
    /// logged already. Going back to a shorter retention would then destroy messages that the
    /// operator wanted to keep. So the longer retention wins if a change may have been lost.
    ///
    /// The settings' `revision`, which grows with each change, shows whether that is possible. A
    /// recovery adds more than 2^32 to the revision, but leaves its lowest 16 bits, which go on
    /// counting changes. So a change may be lost if there was a recovery, and `logged` has counted
    /// at least as many changes as these rules.
    public func retentionSeconds(after logged: MachineRules) -> Int {
        let (wanted, present): (Int, Int) = (
            limits.retentionSeconds, logged.limits.retentionSeconds
        )
        guard revision > UInt32.max, logged.revision & 0xFFFF >= revision & 0xFFFF else {
            return wanted
        }
        // 0 keeps messages for ever.
        return wanted == 0 || present == 0 ? 0 : max(wanted, present)
    }
}
