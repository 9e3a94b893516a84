import Configuration
import S3Client
import SystemIO

/// What a command line says about the use of buckets.
struct BucketOptions {
    static let scratchOption = CommandDescription.Option(
        "--scratch", "DIR", help: "for temporary files (default: $TMPDIR or /var/tmp)")
    /// How long the bucket's server may be silent, unless `--timeout` is given.
    private static let silenceMaximum = Duration.seconds(60)

    /// The folder in which temporary folders for uploads and downloads are made.
    private let scratchPlace: String
    private let options: GlobalOptions
    /// Whether `--config` was given.
    private let namesConfiguration: Bool

    /// The cluster's configuration file, if the command has already read it. It may name a proxy
    /// for the requests to the bucket, and the networks that may get them in plain text.
    private var configuration: ClusterConfiguration?

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        // The default is /var/tmp, because many systems keep /tmp in memory.
        scratchPlace =
            arguments.options["--scratch"] ?? GlobalOptions.variable("TMPDIR") ?? "/var/tmp"
        guard !scratchPlace.isEmpty, !BucketAddress.isURL(scratchPlace) else {
            throw .usage("--scratch must be a folder of this machine")
        }
        options = try GlobalOptions(arguments)
        namesConfiguration = arguments.has("--config")
    }

    func with(_ configuration: ClusterConfiguration?) -> BucketOptions {
        var options = self
        options.configuration = configuration
        return options
    }

    func bucket(at address: BucketAddress) throws(ControlFailure) -> Bucket {
        let file: ClusterConfiguration? = try configurationIfAny()
        let proxy: HTTPProxy? = try Self.proxy(in: file)
        let plainText = PlainTextRule(
            trusting: file?.trustedNetworks.listed ?? [], advice: " in the file of --config")
        let environment: BucketEnvironment
        do throws(BucketFailure) {
            environment = try BucketEnvironment(bucket: address.bucket, GlobalOptions.variable)
        } catch {
            throw .usage("\(error)")
        }
        do throws(CurlFailure) {
            let client = try BucketClient(
                for: environment, try Curl(), proxy: proxy, plainText: plainText,
                policy: .command(silenceMaximum: options.timeout ?? Self.silenceMaximum))
            return Bucket(at: address, client: client)
        } catch {
            throw .usage("buckets need libcurl: \(error)")
        }
    }

    func scratch() throws(ControlFailure) -> ScratchFolder {
        try ScratchFolder(in: Folder(scratchPlace))
    }

    private func configurationIfAny() throws(ControlFailure) -> ClusterConfiguration? {
        guard configuration == nil, namesConfiguration else { return configuration }
        return try options.configuration()
    }

    private static func proxy(
        in configuration: ClusterConfiguration?
    ) throws(ControlFailure) -> HTTPProxy? {
        do throws(SecretsFailure) {
            return try configuration?.loadProxy()
        } catch {
            throw .usage("\(error)")
        }
    }
}
