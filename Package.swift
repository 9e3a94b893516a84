// swift-tools-version: 6.2
import PackageDescription

// Every module with its layer, its kind and the modules that it uses. The manifest refuses to
// evaluate if one of them breaks a rule below. The build runs with
// `--explicit-target-dependency-import-check error`, so undeclared imports fail as well.
// Sources/README.md describes the modules.

/// A module may use modules of lower layers only, unless its layer is ordered.
enum Layer: Int {
    case base, mechanisms, senders, descriptions, stateMachines, services, components, node
    case programs

    /// Whether its modules may also use those of the same layer that are declared earlier.
    var isOrdered: Bool { self == .base || self == .components }
}

/// How a release build compiles a module. Less optimization shortens a newcomer's first build.
enum Optimization {
    case speed
    /// No message passes through the module.
    case size
    /// The module runs once, when a program starts.
    case none
}

enum Kind {
    /// Decides; no clock, no randomness, no system calls.
    case pure
    /// Talks to the operating system.
    case io
    /// Finds faults. Such modules lie in `ChaosTests`.
    case test
}

struct Module {
    let name: String
    let layer: Layer
    let kind: Kind
    let uses: [String]
    /// The client library needs it. Such a module is built without the `fast` flags.
    var servesClients = false
    var optimization = Optimization.speed
    var hasTests = true
    /// Its pages, scripts and style sheets are compiled in, see Sources/EmbedFiles.
    var embedsFiles = false
    /// The checked-out commit is compiled in, see Sources/EmbedCommit.
    var embedsCommit = false
    /// Modules that only the tests need, such as the other end of a protocol.
    var testUses: [String] = []
    /// Folders beside the tests that they read by themselves.
    var testFiles: [String] = []

    var plugins: [String] {
        (embedsFiles ? ["EmbedFiles"] : []) + (embedsCommit ? ["EmbedCommit"] : [])
    }
}

let modules: [Module] = [
    // Base: what the standard library lacks, ids and times, settings.
    Module(
        name: "CSystem", layer: .base, kind: .pure, uses: [], servesClients: true,
        hasTests: false),
    Module(name: "Base", layer: .base, kind: .pure, uses: ["CSystem"], servesClients: true),
    Module(name: "Settings", layer: .base, kind: .pure, uses: ["Base"]),
    Module(
        name: "ChatTypes", layer: .base, kind: .pure, uses: ["Base"], servesClients: true,
        hasTests: false),
    // Mechanisms: one algorithm or protocol each.
    Module(
        name: "Raft", layer: .mechanisms, kind: .pure, uses: ["Base", "Settings"],
        testFiles: ["Scenarios"]),
    Module(name: "LogStorage", layer: .mechanisms, kind: .pure, uses: ["Base", "Settings"]),
    Module(name: "Placement", layer: .mechanisms, kind: .pure, uses: ["Base", "Settings"]),
    Module(name: "Credentials", layer: .mechanisms, kind: .pure, uses: ["Base"]),
    Module(
        name: "HTTPWire", layer: .mechanisms, kind: .pure, uses: ["Base"], servesClients: true),
    Module(
        name: "ChatWire", layer: .mechanisms, kind: .pure, uses: ["ChatTypes", "Base"],
        servesClients: true),
    Module(
        name: "AdminWire", layer: .mechanisms, kind: .pure,
        uses: ["ChatTypes", "Base", "Settings"], optimization: .size),
    Module(
        name: "PushWire", layer: .mechanisms, kind: .pure, uses: ["ChatTypes", "Base", "Settings"]),
    Module(name: "ZooKeeperWire", layer: .mechanisms, kind: .pure, uses: ["Base"]),
    Module(
        name: "MembershipWire", layer: .mechanisms, kind: .pure,
        uses: ["ChatTypes", "Settings", "Base"], hasTests: false),
    Module(
        name: "MessageWire", layer: .mechanisms, kind: .pure,
        uses: ["ChatTypes", "Base"], hasTests: false),
    Module(
        name: "SystemIO", layer: .mechanisms, kind: .io, uses: ["CSystem", "Base"],
        servesClients: true),
    Module(
        name: "WebClient", layer: .mechanisms, kind: .pure, uses: ["Base"], optimization: .size,
        embedsFiles: true),
    Module(
        name: "Manual", layer: .mechanisms, kind: .pure, uses: ["Base"], optimization: .size,
        embedsFiles: true),
    // Senders: mechanisms put together to reach the servers, or read the files, of others.
    Module(
        name: "PushSender", layer: .senders, kind: .io,
        uses: ["PushWire", "HTTPWire", "SystemIO", "ChatTypes", "Base", "Settings"]),
    Module(
        name: "ChatExports", layer: .senders, kind: .io, uses: ["SystemIO", "ChatTypes", "Base"],
        optimization: .size),
    // Descriptions: a protocol as data, for the tools of others or for the parts of a node.
    Module(
        name: "ChatSchema", layer: .descriptions, kind: .pure,
        uses: ["ChatWire", "ChatTypes", "Base"], optimization: .none, hasTests: false),
    Module(
        name: "ClusterRequests", layer: .descriptions, kind: .pure,
        uses: ["MessageWire", "MembershipWire", "ChatWire", "ChatTypes", "Base"], hasTests: false),
    // State machines: what replica groups agree on.
    Module(
        name: "Coordination", layer: .stateMachines, kind: .pure,
        uses: ["ZooKeeperWire", "Base", "Settings"]),
    Module(
        name: "Membership", layer: .stateMachines, kind: .pure,
        uses: ["MembershipWire", "Credentials", "ChatTypes", "Base", "Settings"],
        testUses: ["CrossGroup"]),
    Module(
        name: "Messages", layer: .stateMachines, kind: .pure,
        uses: ["MessageWire", "Placement", "ChatTypes", "Base", "Settings"]),
    // Services: the parts of a node, and of a client.
    Module(
        name: "Replication", layer: .services, kind: .pure,
        uses: ["Raft", "LogStorage", "Base", "Settings"]),
    Module(
        name: "HistoryStorage", layer: .services, kind: .pure,
        uses: ["LogStorage", "Base", "Settings"]),
    Module(
        name: "Peering", layer: .services, kind: .pure, uses: ["Credentials", "Base", "Settings"]),
    Module(
        name: "Gateway", layer: .services, kind: .pure,
        uses: [
            "ClusterRequests", "MessageWire", "MembershipWire", "ChatWire", "HTTPWire",
            "Credentials", "Placement", "PushWire", "ChatSchema", "ChatTypes", "Base", "Settings",
        ], testUses: ["Membership", "Messages"]),
    Module(
        name: "Hooks", layer: .services, kind: .pure,
        uses: [
            "ClusterRequests", "MessageWire", "MembershipWire", "PushWire", "AdminWire",
            "Placement", "ChatTypes", "Settings", "Base",
        ]),
    Module(
        name: "CoordinationService", layer: .services, kind: .pure,
        uses: ["Coordination", "ZooKeeperWire", "Credentials", "Base", "Settings"]),
    Module(
        name: "Controller", layer: .services, kind: .pure,
        uses: ["Placement", "ZooKeeperWire", "Base", "Settings"], optimization: .size),
    Module(
        name: "ClientCore", layer: .services, kind: .pure, uses: ["ChatWire", "HTTPWire", "Base"],
        servesClients: true, testUses: ["ChatTypes"]),
    Module(
        name: "Configuration", layer: .services, kind: .io,
        uses: ["PushSender", "Placement", "SystemIO", "ChatTypes", "Base", "Settings"],
        optimization: .none),
    // Components: parts of a node that build on its services.
    Module(
        name: "NodeReplicas", layer: .components, kind: .pure,
        uses: [
            "Replication", "Messages", "Membership", "Coordination", "MessageWire", "Placement",
            "LogStorage", "Raft", "ChatTypes", "Settings", "Base",
        ]),
    Module(
        name: "CrossGroup", layer: .components, kind: .pure,
        uses: [
            "NodeReplicas", "Replication", "Messages", "Membership", "Coordination",
            "ClusterRequests", "MessageWire", "MembershipWire", "Placement", "Raft", "ChatTypes",
            "Settings", "Base",
        ]),
    Module(
        name: "EntryDelivery", layer: .components, kind: .pure,
        uses: [
            "NodeReplicas", "Peering", "Replication", "Messages", "Membership", "ClusterRequests",
            "MessageWire", "Placement", "Settings", "Base",
        ]),
    Module(
        name: "NodeRoster", layer: .components, kind: .pure,
        uses: ["Peering", "Placement", "Settings", "Base"], optimization: .size, hasTests: false),
    // Node: the services and components together.
    Module(
        name: "ClusterNode", layer: .node, kind: .pure,
        uses: [
            "NodeRoster", "EntryDelivery", "CrossGroup", "NodeReplicas", "Hooks", "Gateway",
            "Replication",
            "HistoryStorage", "Peering", "Controller", "CoordinationService", "Coordination",
            "Messages", "Membership", "ClusterRequests", "MessageWire", "MembershipWire",
            "AdminWire", "HTTPWire", "PushWire", "ZooKeeperWire", "Placement", "Credentials",
            "Raft", "LogStorage", "ChatTypes", "Base", "Settings",
        ],
        testUses: ["ChatWire"], testFiles: ["Formats"]),
    Module(
        name: "Backup", layer: .node, kind: .pure,
        uses: [
            "Replication", "HistoryStorage", "Coordination", "Messages", "Membership", "Placement",
            "Controller", "ZooKeeperWire", "Raft", "LogStorage", "Base", "Settings",
        ], testUses: ["CrossGroup", "MessageWire", "MembershipWire", "ChatTypes"]),
    Module(
        name: "ChatClient", layer: .node, kind: .io,
        uses: ["ClientCore", "ChatWire", "HTTPWire", "SystemIO", "ChatTypes", "Base"],
        servesClients: true, testUses: ["Gateway", "Credentials"]),
    Module(
        name: "FaultTesting", layer: .node, kind: .test,
        uses: [
            "Configuration", "ClientCore", "AdminWire", "ChatWire", "HTTPWire", "Placement",
            "ChatTypes", "Base",
        ]),
    // In this layer so that only programs can use it: it changes with each commit.
    Module(
        name: "BuildInfo", layer: .node, kind: .pure, uses: [], hasTests: false,
        embedsCommit: true),
    // Programs.
    Module(
        name: "terminalchat", layer: .programs, kind: .io, uses: ["ChatClient"], hasTests: false),
    Module(
        name: "chatdemo", layer: .programs, kind: .io, uses: ["ChatClient"], optimization: .size,
        hasTests: false),
    Module(
        name: "chatnode", layer: .programs, kind: .io,
        uses: [
            "ClusterNode", "Configuration", "Hooks", "Gateway", "HTTPWire", "HistoryStorage",
            "LogStorage", "BuildInfo", "WebClient", "Manual", "PushSender", "PushWire", "SystemIO",
            "CSystem", "ChatSchema", "ChatWire", "Peering", "Base", "Settings",
        ],
        testUses: ["NodeRoster", "Raft", "Controller", "CoordinationService", "ZooKeeperWire"]),
    Module(
        name: "clusterctl", layer: .programs, kind: .io,
        uses: [
            "Backup", "BuildInfo", "HistoryStorage", "LogStorage",
            "Configuration", "AdminWire", "ChatWire", "HTTPWire", "SystemIO", "ChatTypes", "Base",
            "Settings", "Placement", "Credentials", "ChatExports",
        ], optimization: .size),
    Module(
        name: "chatbench", layer: .programs, kind: .io,
        uses: [
            "Configuration", "ClientCore", "ChatWire", "HTTPWire", "AdminWire", "ZooKeeperWire",
            "LogStorage", "Placement", "SystemIO", "Base",
        ]),
    Module(
        name: "simulate", layer: .programs, kind: .test,
        uses: [
            "FaultTesting", "ClusterNode", "NodeRoster", "Backup", "Hooks", "Gateway",
            "Replication",
            "HistoryStorage", "Peering", "CoordinationService", "ClientCore", "Configuration",
            "Coordination", "MessageWire", "AdminWire", "ChatWire", "HTTPWire", "ZooKeeperWire",
            "Placement", "Raft", "LogStorage", "PushWire", "Credentials", "ChatTypes", "Base",
            "Settings",
        ]),
    Module(
        name: "chaos", layer: .programs, kind: .test,
        uses: [
            "FaultTesting", "Configuration", "ClientCore", "AdminWire", "ChatWire",
            "HTTPWire", "ZooKeeperWire", "Placement", "SystemIO", "ChatTypes", "Base", "Settings",
        ], optimization: .size),
]

func module(_ name: String, for user: String) -> (offset: Int, module: Module) {
    guard let found = modules.enumerated().first(where: { $0.element.name == name }) else {
        fatalError("\(user) uses \(name), which is no module")
    }
    return (found.offset, found.element)
}

for (offset, user) in modules.enumerated() {
    for name in user.uses {
        let used = module(name, for: user.name)
        let isLower =
            used.module.layer.rawValue < user.layer.rawValue
            || (user.layer.isOrdered && used.module.layer == user.layer && used.offset < offset)
        guard isLower else {
            fatalError("\(user.name) may not use \(name): its layer is not lower")
        }
        guard user.kind != .pure || used.module.kind == .pure else {
            fatalError("\(user.name) is pure and may not use \(name)")
        }
        guard !user.servesClients || used.module.servesClients else {
            fatalError("\(user.name) serves clients and may not use \(name)")
        }
    }
}

/// The client library uses these modules only on Linux.
let linuxModules: Set<String> = ["CSystem", "SystemIO"]

/// `ROOKERY_PORTABLE` builds the library on Linux as for other systems, see scripts/test-portable.
/// `Gateway` is left out too, because only one comparison in the tests needs that large module.
let isPortable = Context.environment["ROOKERY_PORTABLE"] != nil
let omitted: Set<String> = isPortable ? linuxModules.union(["Gateway"]) : []

func dependencies(_ names: [String]) -> [Target.Dependency] {
    names.filter { !omitted.contains($0) }.map {
        .target(name: $0, condition: linuxModules.contains($0) ? .when(platforms: [.linux]) : nil)
    }
}

/// `ROOKERY_MODULE` lists modules, separated by commas. Then the package has only these, what they
/// need, and their tests. `Tidy` stands for the rules in `Tests/TidyTests`.
let only: [String]? = Context.environment["ROOKERY_MODULE"]?.split(separator: ",").map(String.init)
let built: [Module] = {
    guard let only else { return modules }
    var names: Set<String> = []
    func add(_ name: String) {
        guard !omitted.contains(name), names.insert(name).inserted else { return }
        module(name, for: "ROOKERY_MODULE").module.uses.forEach(add)
    }
    for name in only where name != "Tidy" {
        add(name)
        module(name, for: "ROOKERY_MODULE").module.testUses.forEach(add)
    }
    return modules.filter { names.contains($0.name) }
}()
func isWanted(_ name: String) -> Bool { only?.contains(name) ?? true }
let tested: [Module] = built.filter { $0.hasTests && isWanted($0.name) }

/// Builds with faults to plant, for `simulate --plant`; keep them in a folder of their own
/// (`--scratch-path .build-planted`).
let planted: [SwiftSetting] =
    Context.environment["ROOKERY_PLANTED_FAULTS"] == nil ? [] : [.define("PLANTED_FAULTS")]

let portable: [SwiftSetting] = isPortable ? [.define("PORTABLE")] : []

let common: [SwiftSetting] =
    [
        .swiftLanguageMode(.v6),
        .enableUpcomingFeature("ExistentialAny"),
        .enableUpcomingFeature("MemberImportVisibility"),
        // A warning on a system that no test covers must not stop an app's build.
        .treatAllWarnings(as: .error, .when(platforms: [.linux])),
    ] + planted + portable

/// Measured: without the first, generics are not specialised across modules (65 times slower
/// decoding); without the second, every mutation of a class property is checked at run time.
let fast: [SwiftSetting] = [
    .unsafeFlags(
        ["-cross-module-optimization", "-enforce-exclusivity=unchecked"],
        .when(configuration: .release))
]

let small: [SwiftSetting] = [.unsafeFlags(["-Osize"], .when(configuration: .release))]

/// Also for tests, since most take longer to optimize than to run.
let unoptimized: [SwiftSetting] = [.unsafeFlags(["-Onone"], .when(configuration: .release))]

func target(_ module: Module) -> Target {
    let uses = dependencies(module.uses)
    // The `fast` flags would put the commit into its module's interface, and programs would be
    // recompiled after each commit.
    let flags: [SwiftSetting] =
        switch module.optimization {
        case _ where module.servesClients || module.embedsCommit: []
        case .speed: fast
        case .size: small
        case .none: unoptimized
        }
    let settings = common + flags
    if module.name == "CSystem" {
        return .target(name: module.name, linkerSettings: [.linkedLibrary("crypt")])
    }
    let path = "\(module.kind == .test ? "ChaosTests" : "Sources")/\(module.name)"
    let plugins = module.plugins.map { Target.PluginUsage.plugin(name: $0) }
    return module.layer == .programs
        ? .executableTarget(
            name: module.name, dependencies: uses, path: path, swiftSettings: settings,
            plugins: plugins)
        : .target(
            name: module.name, dependencies: uses, path: path, swiftSettings: settings,
            plugins: plugins)
}

func tests(_ module: Module) -> Target {
    let uses = dependencies([module.name] + module.uses + module.testUses)
    return .testTarget(
        name: "\(module.name)Tests", dependencies: uses + ["TestSupport"],
        exclude: module.testFiles,
        swiftSettings: common + unoptimized)
}

let programs: [Product] = built.filter { $0.layer == .programs }.map {
    .executable(name: $0.name, targets: [$0.name])
}
let libraries: [Product] = built.filter { $0.name == "ChatClient" }.map {
    .library(name: $0.name, targets: [$0.name])
}
let plugins: [Target] = Set(built.flatMap(\.plugins)).sorted().map {
    .plugin(name: $0, capability: .buildTool(), path: "Sources/\($0)")
}

/// The C library that `chaos` preloads into nodes. It replaces calls of the C library, so it is no
/// module that another could use.
let preloaded: [String] = built.contains { $0.name == "chaos" } ? ["ChaosPreload"] : []
let preloadedProducts: [Product] = preloaded.map {
    .library(name: $0, type: .dynamic, targets: [$0])
}
let preloadedTargets: [Target] = preloaded.map {
    .target(name: $0, path: "ChaosTests/\($0)", publicHeadersPath: ".")
}

/// What the tests of all modules share.
let testSupport: [Target] =
    tested.isEmpty ? [] : [.testTarget(name: "TestSupport", swiftSettings: common)]

let package = Package(
    name: "Rookery",
    // For the library `ChatClient`. The programs need Linux.
    platforms: [.iOS(.v18), .macOS(.v15)],
    products: programs + libraries + preloadedProducts,
    targets: built.map(target) + plugins + preloadedTargets + tested.map(tests) + testSupport
        + (isWanted("Tidy") ? [.testTarget(name: "TidyTests", swiftSettings: common)] : [])
)
