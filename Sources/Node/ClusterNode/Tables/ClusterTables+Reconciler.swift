import CrossGroup

extension ClusterTables {
    /// The tables that `ChatReconciler` needs to repair the differences between groups after a
    /// recovery.
    var forReconciler: ChatReconciler.Tables {
        ChatReconciler.Tables(accounts: accounts, partitions: partitions, recoveries: recoveries)
    }
}
