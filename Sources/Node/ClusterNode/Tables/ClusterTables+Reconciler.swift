import CrossGroup

extension ClusterTables {
    var forReconciler: ChatReconciler.Tables {
        ChatReconciler.Tables(accounts: accounts, partitions: partitions, recoveries: recoveries)
    }
}
