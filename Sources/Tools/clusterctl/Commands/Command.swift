/// One command of `clusterctl`.
protocol Command: SendableMetatype {
    static var description: CommandDescription { get }

    /// - Throws: `usage` if an argument is invalid.
    init(_ arguments: CommandArguments) throws(ControlFailure)

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus
}

/// All commands. `HelpTopics` gives each its place in the help, and its examples.
enum CommandTable {
    static let commands: [any Command.Type] = [
        StatusCommand.self, ProblemsCommand.self, ExplainCommand.self, TopCommand.self,
        EventsCommand.self, PageCommand.self, MetricsCommand.self, BundleCommand.self,
        NodeListCommand.self, NodeAddCommand.self, NodeReadyCommand.self,
        NodeDrainCommand.self, NodeUndrainCommand.self,
        NodeRemoveCommand.self, GroupsCommand.self, GroupListCommand.self,
        GroupMoveCommand.self, GroupCancelCommand.self, GroupSplitCommand.self,
        GroupTransferCommand.self, GroupAddLearnerCommand.self, GroupPromoteCommand.self,
        GroupDemoteCommand.self, GroupRemoveCommand.self, GroupRecoverCommand.self,
        ShardsCommand.self, StorageCommand.self, StorageScrubCommand.self, StoragePurgeCommand.self,
        BucketShowCommand.self, BucketOnCommand.self, BucketOffCommand.self,
        BucketCheckCommand.self,
        ChatCommand.self, ChatDeleteCommand.self,
        UserCreateCommand.self, UserShowCommand.self, UserDevicesCommand.self,
        UserLogInsCommand.self, UserIdentitiesCommand.self,
        UserListCommand.self, UserExportCommand.self, UserEraseCommand.self,
        UserDisableCommand.self, UserEnableCommand.self, UserResetPasswordCommand.self,
        UserResetFactorCommand.self, UserRemovePasswordCommand.self, UserUnlinkCommand.self,
        UserRevokeCommand.self, UserImportCommand.self, TokenIssueCommand.self,
        TokenVoidCommand.self, PushTestCommand.self, MailTestCommand.self,
        RingCommand.self, RingOwnerCommand.self, PlacementCommand.self,
        KeyCreateCommand.self, KeyListCommand.self, KeyConfirmCommand.self, KeyRevokeCommand.self,
        ReportsCommand.self, ReportsCloseCommand.self, AuditCommand.self,
        SettingsCommand.self, SetCommand.self,
        UpgradeCommand.self, UpgradeBeginCommand.self, UpgradeFinishCommand.self,
        ZnodeListCommand.self, ZnodeGetCommand.self, ZnodeStatCommand.self,
        ZnodeWatchCommand.self, SessionsCommand.self,
        BackupCommand.self, BackupListCommand.self, RestoreCommand.self, ErasuresExportCommand.self,
        ErasuresApplyCommand.self, ImportCommand.self, LogDumpCommand.self,
        ConfigCheckCommand.self, ConfigShowCommand.self, SecretsCreateCommand.self,
        SecretsRotateCommand.self,
        ClusterCreateCommand.self, ClusterInitCommand.self,
        PlanCommand.self, CompletionsCommand.self, VersionCommand.self,
    ]

    static var descriptions: [CommandDescription] { commands.map { $0.description } }
}
