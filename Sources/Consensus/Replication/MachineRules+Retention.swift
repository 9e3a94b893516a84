public import Base

extension MachineRules {
    /// The retention with which these wanted rules follow those in a group's log.
    ///
    /// A recovery of the coordination group adds more than 2^32 to the revision, and leaves its
    /// lowest 16 bits, which go on counting changes. If the log has counted at least as many, it
    /// may have a change that the recovery lost. The longer retention wins then, because a shorter
    /// one would destroy messages that the operator wanted to keep.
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
