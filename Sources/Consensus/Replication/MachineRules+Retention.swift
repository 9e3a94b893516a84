public import Base

extension MachineRules {
    /// The retention to use when these wanted rules replace the rules in a group's log.
    ///
    /// A recovery of the coordination group can lose a change of the retention that this group has
    /// logged already. Going back to a shorter retention would then destroy messages that the
    /// operator wanted to keep. So the longer retention wins if a change may have been lost.
    ///
    /// The revision shows that. A recovery adds more than 2^32 to it, but leaves its lowest 16
    /// bits, which go on counting changes. A change may be lost if the logged rules have counted at
    /// least as many as these.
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
