#if PLANTED_FAULTS
    /// Faults in replicas that the simulator must find.
    public enum PlantedReplicationFault: String, Hashable, Sendable, CaseIterable {
        /// The first command after a start is applied twice.
        case appliedTwiceAfterRestart
        /// A leader answers reads without checking that it still leads.
        case readAnsweredWithoutRound
        /// Entries are accepted between the record of a snapshot and its installation.
        case entriesTakenDuringInstallation
        /// Replicas follow the limits of their own configuration files, whatever the log says.
        case limitsTakenFromFile
        /// Log time that ran ahead with wrong clocks stays there when they are right again.
        case logTimeNeverSetBack
        /// Voters that start from old copies of their disks use the next term a second time.
        case termUsedTwice
        /// Commands go into the log behind a seal that the leader has not applied yet.
        case commandPassesSeal
        /// A snapshot counts a seal whose run is not written yet.
        case snapshotBeforeRun
        /// A received snapshot is installed before its runs are here.
        case installedWithoutRuns
        /// A received snapshot is installed before its attachments are here.
        case installedWithoutParts
    }
#endif
