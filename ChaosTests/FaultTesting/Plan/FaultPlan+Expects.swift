extension FaultPlan {
    /// Each number of `expects` that a run has missed, such as `tornLogs 0 of 2`. A run that misses
    /// one proves nothing. Unless the plan says otherwise, it expects one acknowledged message.
    public func misses(in tally: Tally) -> [String] {
        Tally.names.compactMap { name in
            let usual: Int = name == CheckedCase.acknowledgedMessages.rawValue ? 1 : 0
            let least: Int = expects[name] ?? usual
            return tally[name] < least ? "\(name) \(tally[name]) of \(least)" : nil
        }
    }
}
