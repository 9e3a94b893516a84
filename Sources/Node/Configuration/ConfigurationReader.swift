import Base
import Settings

/// Turns the bytes of a file into a configuration, or into a list of all its errors.
///
/// It accesses no file. It only makes the paths in the configuration absolute.
struct ConfigurationReader {
    private let file: String
    private let paths: PathResolver
    private var root: ObjectReader

    /// - Parameters:
    ///   - file: the path as the operator wrote it, for error messages.
    ///   - paths: resolves the paths in the file.
    static func read(
        _ bytes: [UInt8], file: String, paths: PathResolver
    ) throws(ConfigurationFailure) -> ClusterConfiguration {
        let (members, line) = try root(of: bytes, file: file)
        var reader = ConfigurationReader(
            file: file, paths: paths, root: ObjectReader(members, name: nil, line: line))
        return try reader.cluster()
    }

    /// The object that a file holds.
    static func root(
        of bytes: [UInt8], file: String
    ) throws(ConfigurationFailure) -> (members: [LocatedMember], line: Int) {
        let value: LocatedValue
        do throws(JSON5Failure) {
            value = try JSON5Reader.read(bytes)
        } catch {
            throw ConfigurationFailure(file: file, line: error.line, error.message)
        }
        guard case .object(let members) = value.content else {
            throw ConfigurationFailure(
                file: file, line: value.line,
                "the file must hold an object, not \(value.content.kind)")
        }
        return (members, value.line)
    }

    private mutating func cluster() throws(ConfigurationFailure) -> ClusterConfiguration {
        let cluster = root.plainName("cluster") ?? ""
        let state = paths.resolve(root.text("stateDirectory") ?? ".")
        let secrets = root.textIfAny("secretDirectory").map { paths.resolve($0) }
        let shards = root.integerIfAny(
            "shards", 1...Int64(Limits.partitionsCount), unit: "groups")
        let replicas = root.integerIfAny(
            "replicas", 1...Int64(Limits.votersMaximum), unit: "replicas")
        let tls = TLSConfiguration(from: &root, paths: paths)
        let trustedNetworks = TrustedNetworks(from: &root)
        let seeds = seeds()
        var nodes = nodes(state: state, hasSeeds: !seeds.isEmpty)
        for index in nodes.indices { nodes[index].hasTLS = tls != nil }
        var settings = ClusterSettings()
        for section in SettingTable.sections { readSection(section, into: &settings) }
        settings.node.hooks = HookListReader.read(from: &root)
        settings.node.push = PushSettingsReader.read(from: &root)
        settings.node.mail = MailSettingsReader.read(from: &root)
        let proxy = ProxyReader.read(from: &root)
        root.finish()
        let configuration = ClusterConfiguration(
            cluster: cluster, stateDirectory: state,
            secretDirectory: secrets ?? Path.join(state, "secrets"),
            nodes: nodes.sorted { $0.id < $1.id }, seeds: seeds, shardsCount: Int(shards ?? 4),
            replicas: Int(replicas ?? 3), settings: settings, tls: tls,
            trustedNetworks: trustedNetworks, proxy: proxy)
        guard root.problems.isEmpty else {
            throw ConfigurationFailure(
                problems: root.problems.sorted { $0.line < $1.line }.map {
                    .init(file: file, line: $0.line, message: $0.message)
                })
        }
        return configuration
    }

    /// Reads `seeds`: the peer addresses of running nodes, through which a new node joins.
    private mutating func seeds() -> [PeerEndpoint] {
        guard let list = root.listIfAny("seeds") else { return [] }
        if !(1...NodeListReader.nodesMaximum).contains(list.elements.count) {
            root.report(
                list.line, "\"seeds\" must have 1 to \(NodeListReader.nodesMaximum) elements")
        }
        if let shards = root.member("shards") {
            root.report(
                shards.line,
                "a file with \"seeds\" must not have \"shards\": the message groups exist already")
        }
        return list.elements.compactMap { element in
            if case .text(let text) = element.content, let seed = PeerEndpoint(text) { return seed }
            root.report(element.line, "\"seeds\" must be a list like [\"10.0.0.1:7081\"]")
            return nil
        }
    }

    private mutating func nodes(state: String, hasSeeds: Bool) -> [NodeConfiguration] {
        guard let list = root.list("nodes") else { return [] }
        if hasSeeds, list.elements.count > 1 {
            root.report(list.line, "a file with \"seeds\" names only its own node in \"nodes\"")
        }
        var reader = NodeListReader(paths: paths, state: state, line: list.line)
        reader.needsAllRoles = !hasSeeds
        let nodes = reader.read(list.elements)
        for problem in reader.problems { root.report(problem.line, problem.message) }
        return nodes
    }

    private static func origins(_ section: inout ObjectReader) -> [String] {
        guard let list = section.listIfAny("originsAllowed") else { return [] }
        return list.elements.compactMap { element in
            if case .text(let text) = element.content, let address = WebAddress(text),
                !address.hasPath
            {
                return address.text
            }
            section.report(
                element.line,
                "\"originsAllowed\" in \"gateway\" must be a list like [\"https://app.example\"]")
            return nil
        }
    }

    /// Reads `attachmentTypesAllowed`. A type has up to 127 printable ASCII characters, and may
    /// have `*` only at its end.
    private static func mediaTypes(_ section: inout ObjectReader) -> [String] {
        guard let list = section.listIfAny("attachmentTypesAllowed") else { return [] }
        return list.elements.compactMap { element in
            if case .text(let text) = element.content, text.split(separator: "/").count == 2,
                text.utf8.count <= 127, !text.dropLast().contains("*"),
                text.utf8.allSatisfy({ (0x21...0x7E).contains($0) })
            {
                return text.lowercased()
            }
            section.report(
                element.line,
                "\"attachmentTypesAllowed\" in \"gateway\" must be a list like [\"image/*\"]")
            return nil
        }
    }

    /// Reads which of ZooKeeper's four-letter words, such as `ruok`, the node answers.
    private static func readWords(
        _ section: inout ObjectReader, into settings: inout CoordinationServiceSettings
    ) {
        guard let list = section.listIfAny("wordsAllowed") else { return }
        let known = CoordinationServiceSettings.words
        var words: Set<String> = []
        for element in list.elements {
            guard case .text(let word) = element.content, word == "*" || known.contains(word) else {
                section.report(
                    element.line,
                    "\"wordsAllowed\" in \"coordination\" may list \"*\" and: "
                        + known.sorted().joined(separator: ", "))
                continue
            }
            words.insert(word)
        }
        settings.wordsAllowed = words.contains("*") ? nil : words
    }

    private mutating func readSection(_ name: String, into settings: inout ClusterSettings) {
        guard var section = root.object(name) else { return }
        var given: Set<String> = []
        for key in SettingTable.keys(of: name) {
            if let value = section.integerIfAny(key.name, key.range, unit: key.unit) {
                key.set(value, in: &settings)
                given.insert(key.name)
            }
        }
        if name == "gateway" {
            settings.node.gateway.originsAllowed = Self.origins(&section)
            settings.node.gateway.attachments.typesAllowed = Self.mediaTypes(&section)
            settings.node.gateway.attachments.mayFillDisks =
                section.flagIfAny("attachmentsMayFillDisks") ?? false
        }
        if name == "accounts" {
            AppSettingsReader.read(&section, into: &settings.node)
            settings.node.issuers = IssuerListReader.read(from: &section, paths: paths)
        }
        if name == "coordination" { Self.readWords(&section, into: &settings.node.coordination) }
        // Some defaults depend on other keys that the file sets.
        SettingRelations.adapt(name, given: given, in: &settings)
        section.finish()
        // Check relations between keys only if each key is valid by itself.
        if section.problems.isEmpty, let message = SettingRelations.problem(name, in: settings) {
            section.report(section.line, "\"\(name)\": \(message)")
        }
        root.adopt(section)
    }
}
