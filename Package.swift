// swift-tools-version: 6.2
import PackageDescription

// Every module with its subject, its kind and the modules that it uses. The manifest refuses to
// evaluate if one of them breaks a rule below. The build runs with
// `--explicit-target-dependency-import-check error`, so undeclared imports fail as well.
// Sources/README.md describes the modules.

/// The folder of a module below `Sources`, and that of its tests below `Tests/Swift`.
enum Subject: String, CaseIterable {
    case core = "Core"
    case consensus = "Consensus"
    case controlPlane = "ControlPlane"
    case api = "API"
    case chat = "Chat"
    case edge = "Edge"
    case clients = "Clients"
    /// It has only the module of the same name, so it needs no folder around that.
    case manual = "Manual"
    case node = "Node"
    case tools = "Tools"
    /// Its modules are in `ChaosTests`.
    case faultSuites = "FaultSuites"
}

/// How a release build compiles a module. Less optimization shortens a newcomer's first build.
enum Optimization {
    case speed
    /// No message passes through the module in a running node.
    case size
    /// The module runs once, when a program starts, or it mostly waits for nodes.
    case none
}

enum Kind {
    /// Decides; no clock, no randomness, no system calls.
    case pure
    /// Talks to the operating system.
    case io
    /// Finds faults.
    case test
}

struct Module {
    let name: String
    let subject: Subject
    let kind: Kind
    let uses: [String]
    var isProgram = false
    /// The client library needs it. Such a module is built without the `fast` flags.
    var servesClients = false
    var optimization = Optimization.speed
    var hasTests = true
    /// Its pages, scripts and style sheets are compiled in, see Sources/Core/EmbedFiles.
    var embedsFiles = false
    /// The checked-out commit is compiled in, see Sources/Core/EmbedCommit.
    var embedsCommit = false
    /// Modules that only the tests need, such as the other end of a protocol.
    var testUses: [String] = []
    /// Folders beside the tests that they read by themselves.
    var testFiles: [String] = []
    /// Folders of C code in `ChaosTests` that only this module uses.
    var cTargets: [String] = []

    var folder: String { subject == .manual ? name : "\(subject.rawValue)/\(name)" }
    var path: String { subject == .faultSuites ? "ChaosTests/\(name)" : "Sources/\(folder)" }
    var testsPath: String { "Tests/Swift/\(folder)Tests" }

    var plugins: [String] {
        (embedsFiles ? ["EmbedFiles"] : []) + (embedsCommit ? ["EmbedCommit"] : [])
    }
}

/// In the order of `Subject`. A module may use only modules that are listed before it.
let modules: [Module] = [
    Module(
        name: "CSystem", subject: .core, kind: .pure, uses: [], servesClients: true,
        hasTests: false),
    Module(name: "Base", subject: .core, kind: .pure, uses: ["CSystem"], servesClients: true),
    Module(name: "Settings", subject: .core, kind: .pure, uses: ["Base"]),
    Module(name: "Credentials", subject: .core, kind: .pure, uses: ["Base"]),
    Module(
        name: "HTTPWire", subject: .core, kind: .pure, uses: ["Base"], servesClients: true),
    Module(
        name: "SystemIO", subject: .core, kind: .io, uses: ["CSystem", "Base"],
        servesClients: true),
    Module(name: "S3Client", subject: .core, kind: .io, uses: ["SystemIO", "Base"]),

    Module(
        name: "Raft", subject: .consensus, kind: .pure, uses: ["Base", "Settings"],
        testFiles: ["Scenarios"]),
    Module(name: "LogStorage", subject: .consensus, kind: .pure, uses: ["Base", "Settings"]),
    Module(
        name: "Replication", subject: .consensus, kind: .pure,
        uses: ["Raft", "LogStorage", "Base", "Settings"]),
    Module(
        name: "HistoryStorage", subject: .consensus, kind: .pure,
        uses: ["LogStorage", "Base", "Settings"]),
    Module(
        name: "Peering", subject: .consensus, kind: .pure,
        uses: ["Credentials", "Base", "Settings"]),

    Module(name: "ZooKeeperWire", subject: .controlPlane, kind: .pure, uses: ["Base"]),
    Module(name: "Placement", subject: .controlPlane, kind: .pure, uses: ["Base", "Settings"]),
    Module(
        name: "Coordination", subject: .controlPlane, kind: .pure,
        uses: ["ZooKeeperWire", "Base", "Settings"]),
    Module(
        name: "CoordinationService", subject: .controlPlane, kind: .pure,
        uses: ["Coordination", "ZooKeeperWire", "Credentials", "Base", "Settings"]),
    Module(
        name: "Controller", subject: .controlPlane, kind: .pure,
        uses: ["Placement", "ZooKeeperWire", "Base", "Settings"], optimization: .size),
    Module(
        name: "NodeRoster", subject: .controlPlane, kind: .pure,
        uses: ["Peering", "Placement", "Settings", "Base"], optimization: .size, hasTests: false),

    Module(
        name: "ChatTypes", subject: .api, kind: .pure, uses: ["Base"], servesClients: true,
        hasTests: false),
    Module(
        name: "ChatWire", subject: .api, kind: .pure, uses: ["ChatTypes", "Base"],
        servesClients: true),
    Module(
        name: "ChatSchema", subject: .api, kind: .pure,
        uses: ["ChatWire", "ChatTypes", "Base"], hasTests: false),
    Module(
        name: "AdminWire", subject: .api, kind: .pure,
        uses: ["ChatTypes", "Base", "Settings"], optimization: .size),

    Module(
        name: "MembershipWire", subject: .chat, kind: .pure,
        uses: ["ChatTypes", "Base"], hasTests: false),
    Module(
        name: "MessageWire", subject: .chat, kind: .pure,
        uses: ["ChatTypes", "Base"], hasTests: false),
    Module(
        name: "ClusterRequests", subject: .chat, kind: .pure,
        uses: ["MessageWire", "MembershipWire", "ChatWire", "ChatTypes", "Base"], hasTests: false),
    Module(
        name: "Membership", subject: .chat, kind: .pure,
        uses: ["MembershipWire", "Credentials", "ChatTypes", "Base", "Settings"],
        testUses: ["CrossGroup"]),
    Module(
        name: "Messages", subject: .chat, kind: .pure,
        uses: ["MessageWire", "Placement", "ChatTypes", "Base", "Settings"]),

    Module(
        name: "PushWire", subject: .edge, kind: .pure, uses: ["ChatTypes", "Base", "Settings"]),
    Module(
        name: "PushSender", subject: .edge, kind: .io,
        uses: ["PushWire", "SystemIO", "ChatTypes", "Base", "Settings"]),
    Module(
        name: "Hooks", subject: .edge, kind: .pure,
        uses: [
            "ClusterRequests", "MessageWire", "MembershipWire", "PushWire", "AdminWire",
            "Placement", "ChatTypes", "Settings", "Base",
        ]),
    Module(
        name: "ClientOperations", subject: .edge, kind: .pure,
        uses: [
            "ClusterRequests", "MessageWire", "MembershipWire", "ChatWire", "HTTPWire",
            "Credentials", "PushWire", "ChatSchema", "ChatTypes", "Base", "Settings",
        ]),
    Module(
        name: "Gateway", subject: .edge, kind: .pure,
        uses: [
            "ClientOperations", "ClusterRequests", "MessageWire", "MembershipWire", "ChatWire",
            "HTTPWire", "Credentials", "Placement", "ChatTypes", "Base", "Settings",
        ], testUses: ["ChatSchema", "Membership", "Messages"]),

    Module(
        name: "ClientCore", subject: .clients, kind: .pure, uses: ["ChatWire", "HTTPWire", "Base"],
        servesClients: true, testUses: ["ChatTypes"]),
    Module(
        name: "ChatClient", subject: .clients, kind: .io,
        uses: ["ClientCore", "ChatWire", "HTTPWire", "SystemIO", "ChatTypes", "Base"],
        servesClients: true, testUses: ["ClientOperations", "Credentials"], testFiles: ["Folders"]),
    Module(
        name: "WebClient", subject: .clients, kind: .pure, uses: ["Base"], optimization: .size,
        embedsFiles: true),
    Module(
        name: "terminalchat", subject: .clients, kind: .io, uses: ["ChatClient"], isProgram: true,
        hasTests: false),
    Module(
        name: "chatdemo", subject: .clients, kind: .io, uses: ["ChatClient"], isProgram: true,
        optimization: .size,
        hasTests: false),

    Module(
        name: "Manual", subject: .manual, kind: .pure, uses: ["Base"], optimization: .size,
        embedsFiles: true),

    Module(
        name: "NodeReplicas", subject: .node, kind: .pure,
        uses: [
            "Replication", "Messages", "Membership", "Coordination", "MessageWire", "Placement",
            "LogStorage", "Raft", "ChatTypes", "Settings", "Base",
        ]),
    Module(
        name: "CrossGroup", subject: .node, kind: .pure,
        uses: [
            "NodeReplicas", "Replication", "Messages", "Membership", "Coordination",
            "ClusterRequests", "MessageWire", "MembershipWire", "Placement", "Raft", "ChatTypes",
            "Settings", "Base",
        ], testUses: ["EntryDelivery", "Peering"]),
    Module(
        name: "EntryDelivery", subject: .node, kind: .pure,
        uses: [
            "NodeReplicas", "Peering", "Replication", "Messages", "Membership", "ClusterRequests",
            "MessageWire", "Placement", "Settings", "Base",
        ]),
    Module(
        name: "Admin", subject: .node, kind: .pure,
        uses: [
            "CrossGroup", "NodeReplicas", "Hooks", "Gateway", "ClientOperations", "Replication",
            "HistoryStorage", "Messages", "Membership", "ClusterRequests", "MessageWire",
            "MembershipWire", "AdminWire", "HTTPWire", "PushWire", "ZooKeeperWire", "Placement",
            "Credentials", "ChatTypes", "Base", "Settings",
        ], optimization: .size),
    Module(
        name: "Monitoring", subject: .node, kind: .pure,
        uses: [
            "Admin", "CrossGroup", "NodeReplicas", "Hooks", "Gateway", "Replication",
            "HistoryStorage", "Peering", "Messages", "Membership", "ClusterRequests", "MessageWire",
            "MembershipWire", "AdminWire", "HTTPWire", "Placement", "Raft", "LogStorage",
            "ChatTypes", "Base", "Settings",
        ], optimization: .size),
    Module(
        name: "ClusterNode", subject: .node, kind: .pure,
        uses: [
            "Monitoring", "Admin", "NodeRoster", "EntryDelivery", "CrossGroup", "NodeReplicas",
            "Hooks", "Gateway", "ClientOperations", "Replication",
            "HistoryStorage", "Peering", "Controller", "CoordinationService", "Coordination",
            "Messages", "Membership", "ClusterRequests", "MessageWire", "MembershipWire",
            "AdminWire", "HTTPWire", "PushWire", "ZooKeeperWire", "Placement", "Credentials",
            "Raft", "LogStorage", "ChatTypes", "Base", "Settings",
        ],
        testUses: ["ChatWire"], testFiles: ["Formats"]),
    Module(
        name: "Configuration", subject: .node, kind: .io,
        uses: ["PushSender", "Placement", "SystemIO", "ChatTypes", "Base", "Settings"],
        optimization: .none),
    Module(
        name: "BuildInfo", subject: .node, kind: .pure, uses: [], hasTests: false,
        embedsCommit: true),
    Module(
        name: "chatnode", subject: .node, kind: .io,
        uses: [
            "ClusterNode", "Monitoring", "Admin", "Configuration", "Hooks", "Gateway", "HTTPWire",
            "HistoryStorage",
            "LogStorage", "BuildInfo", "WebClient", "Manual", "PushSender", "PushWire", "SystemIO",
            "CSystem", "ChatSchema", "ChatWire", "Peering", "S3Client", "ClientOperations", "Base",
            "Settings",
        ], isProgram: true,
        testUses: [
            "NodeRoster", "Raft", "Controller", "CoordinationService", "ZooKeeperWire",
            "CrossGroup",
        ]),

    Module(
        name: "Backup", subject: .tools, kind: .pure,
        uses: [
            "Replication", "HistoryStorage", "Coordination", "Messages", "Membership", "Placement",
            "Controller", "MessageWire", "ZooKeeperWire", "Raft", "LogStorage", "AdminWire", "Base",
            "Settings",
        ], testUses: ["CrossGroup", "MembershipWire", "ChatTypes"]),
    Module(
        name: "ChatExports", subject: .tools, kind: .io, uses: ["SystemIO", "ChatTypes", "Base"],
        optimization: .size),
    Module(
        name: "clusterctl", subject: .tools, kind: .io,
        uses: [
            "Backup", "BuildInfo", "HistoryStorage", "LogStorage",
            "Configuration", "AdminWire", "ChatWire", "HTTPWire", "SystemIO", "ChatTypes", "Base",
            "Settings", "Placement", "Credentials", "ChatExports", "S3Client", "Replication",
            "Coordination", "Messages", "MessageWire", "MembershipWire",
        ], isProgram: true, optimization: .size),
    Module(
        name: "chatbench", subject: .tools, kind: .io,
        uses: [
            "Configuration", "ClientCore", "ChatWire", "HTTPWire", "AdminWire", "ZooKeeperWire",
            "LogStorage", "Placement", "SystemIO", "Base",
        ], isProgram: true),

    Module(
        name: "FaultTesting", subject: .faultSuites, kind: .test,
        uses: [
            "Configuration", "ClientCore", "AdminWire", "ChatWire", "HTTPWire", "Placement",
            "SystemIO", "ChatTypes", "Base",
        ]),
    Module(
        name: "simulate", subject: .faultSuites, kind: .test,
        uses: [
            "FaultTesting", "ClusterNode", "Admin", "NodeRoster", "Backup", "Hooks", "Gateway",
            "ClientOperations", "Replication", "Messages",
            "HistoryStorage", "Peering", "CoordinationService", "ClientCore", "Configuration",
            "Coordination", "MessageWire", "AdminWire", "ChatWire", "HTTPWire", "ZooKeeperWire",
            "Placement", "Raft", "LogStorage", "PushWire", "Credentials", "ChatTypes", "Base",
            "Settings",
        ], isProgram: true),
    Module(
        name: "chaos", subject: .faultSuites, kind: .test,
        uses: [
            "FaultTesting", "Configuration", "ClientCore", "AdminWire", "ChatWire",
            "HTTPWire", "ZooKeeperWire", "Placement", "SystemIO", "ChatTypes", "Base", "Settings",
        ], isProgram: true, optimization: .none),
    Module(
        name: "costs", subject: .faultSuites, kind: .test,
        uses: [
            "Configuration", "ClusterNode", "Gateway", "PushWire", "Placement", "HistoryStorage",
            "LogStorage", "Raft", "Credentials", "SystemIO", "Settings", "Base",
        ], isProgram: true, hasTests: false, cTargets: ["CostProbes"]),
    Module(
        name: "clientdriver", subject: .faultSuites, kind: .test, uses: ["ChatClient"],
        isProgram: true, optimization: .none, hasTests: false),
]

func module(_ name: String, for user: String) -> (offset: Int, module: Module) {
    guard let found = modules.enumerated().first(where: { $0.element.name == name }) else {
        fatalError("\(user) uses \(name), which is no module")
    }
    return (found.offset, found.element)
}

/// What Raft groups replicate.
let stateMachines: Set<String> = ["Coordination", "Membership", "Messages"]

/// The rule that `user` would break by using the earlier module `used`, if there is one.
@MainActor func brokenRule(user: Module, used: Module) -> String? {
    if used.isProgram { return "no module uses a program" }
    if user.kind == .pure, used.kind != .pure { return "pure modules use only pure modules" }
    if user.servesClients, !used.servesClients {
        return "the client library uses only modules that serve clients"
    }
    if used.subject == .consensus, [.api, .chat, .edge, .clients].contains(user.subject) {
        return "\(user.subject.rawValue) uses nothing of Consensus"
    }
    if stateMachines.contains(used.name) {
        if stateMachines.contains(user.name) { return "no state machine uses another" }
        if user.subject == .edge { return "Edge uses no state machine" }
    }
    if used.embedsCommit, !user.isProgram {
        return "it changes with each commit, so only programs use it"
    }
    return nil
}

let modulesBySubject: [Module] = Subject.allCases.flatMap { subject in
    modules.filter { $0.subject == subject }
}
for (offset, user) in modules.enumerated() {
    guard modulesBySubject[offset].name == user.name else {
        fatalError("list \(modulesBySubject[offset].name) before \(user.name), by their subjects")
    }
    for name in user.uses {
        let used = module(name, for: user.name)
        guard used.offset < offset else {
            fatalError("\(user.name) may not use \(name): a module uses only earlier modules")
        }
        if let rule = brokenRule(user: user, used: used.module) {
            fatalError("\(user.name) may not use \(name): \(rule)")
        }
    }
}

/// The client library uses these modules only on Linux.
let linuxModules: Set<String> = ["CSystem", "SystemIO"]

/// `ROOKERY_PORTABLE` builds the library on Linux as for other systems: `scripts/test portable`.
/// `ClientOperations` is left out too, because only one comparison in the tests needs it.
let isPortable = Context.environment["ROOKERY_PORTABLE"] != nil
let omitted: Set<String> = isPortable ? linuxModules.union(["ClientOperations"]) : []

func dependencies(_ names: [String]) -> [Target.Dependency] {
    names.filter { !omitted.contains($0) }.map {
        .target(name: $0, condition: linuxModules.contains($0) ? .when(platforms: [.linux]) : nil)
    }
}

/// `ROOKERY_MODULE` lists modules, separated by commas. Then the package has only these, what they
/// need, and their tests. `Tidy` stands for the rules in `Tests/Swift/TidyTests`.
let only: [String]? = Context.environment["ROOKERY_MODULE"]?.split(separator: ",").map(String.init)
let built: [Module] = {
    guard let only else { return modules }
    var names: Set<String> = []
    func add(_ name: String) {
        guard !omitted.contains(name), names.insert(name).inserted else { return }
        module(name, for: "ROOKERY_MODULE").module.uses.forEach(add)
    }
    // `TestSupport` uses it.
    add("Base")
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
let plantsFaults = Context.environment["ROOKERY_PLANTED_FAULTS"] != nil
let planted: [SwiftSetting] = plantsFaults ? [.define("PLANTED_FAULTS")] : []

/// The build with planted faults also counts which code runs, for `scripts/test reach`. Only pure
/// modules are reported. But all modules need counters, because a module without them drops those
/// of the functions that it inlines.
func coverage(of module: Module) -> [SwiftSetting] {
    // Each module that inlines a function describes its counters again. Without the last flag, a
    // process adds the earlier counts of a shared profile once for each description.
    let counters: [String] = ["-profile-generate", "-Xllvm", "-profile-correlate=binary"]
    let mapping: [String] = module.kind == .pure ? ["-profile-coverage-mapping"] : []
    return plantsFaults ? [.unsafeFlags(counters + mapping)] : []
}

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

/// For tests, which then compile sooner. A failed expectation still names its line. For the line of
/// a crash, run `scripts/test MODULE`. Without `-Xfrontend`, SwiftPM's own `-g` would win.
let withoutLineTables: [SwiftSetting] = [
    .unsafeFlags(["-Xfrontend", "-gnone"], .when(configuration: .release))
]

func target(_ module: Module) -> Target {
    let uses = dependencies(module.uses + module.cTargets)
    // The `fast` flags would put the commit into its module's interface, and programs would be
    // recompiled after each commit.
    let flags: [SwiftSetting] =
        switch module.optimization {
        case _ where module.servesClients || module.embedsCommit: []
        case .speed: fast
        case .size: small
        case .none: unoptimized
        }
    let settings = common + flags + coverage(of: module)
    if module.name == "CSystem" {
        // Every program has this module, so it brings the library that writes the counters.
        let counters: [LinkerSetting] = plantsFaults ? [.unsafeFlags(["-profile-generate"])] : []
        return .target(
            name: module.name, path: module.path,
            cSettings: plantsFaults ? [.define("PLANTED_FAULTS")] : nil,
            linkerSettings: [.linkedLibrary("crypt")] + counters)
    }
    let plugins = module.plugins.map { Target.PluginUsage.plugin(name: $0) }
    return module.isProgram
        ? .executableTarget(
            name: module.name, dependencies: uses, path: module.path, swiftSettings: settings,
            plugins: plugins)
        : .target(
            name: module.name, dependencies: uses, path: module.path, swiftSettings: settings,
            plugins: plugins)
}

func tests(_ module: Module) -> Target {
    let uses = dependencies([module.name] + module.uses + module.testUses)
    return .testTarget(
        name: "\(module.name)Tests", dependencies: uses + ["TestSupport"],
        path: module.testsPath, exclude: module.testFiles,
        swiftSettings: common + unoptimized + withoutLineTables)
}

/// Has the linker put the node's hot functions side by side; see `CodeLayout.swift`.
/// scripts/package repeats these flags. Without `--no-export-dynamic`, unused code would stay.
func codeLayout(of module: Module) -> [Target] {
    guard module.name == "chatnode" else { return [] }
    let (path, list) = ("Sources/Node/CodeLayout", "hot-functions.txt")
    let flags: [String] = [
        "-static-stdlib", "-use-ld=lld", "-Xlinker", "--no-export-dynamic",
        "-Xlinker", "--symbol-ordering-file=\(Context.packageDirectory)/\(path)/\(list)",
        "-Xlinker", "--no-warn-symbol-ordering",
    ]
    let settings: [LinkerSetting] = [.unsafeFlags(flags, .when(configuration: .release))]
    return [.target(name: "CodeLayout", path: path, exclude: [list], linkerSettings: settings)]
}

let programs: [Product] = built.filter(\.isProgram).map {
    .executable(name: $0.name, targets: [$0.name] + codeLayout(of: $0).map(\.name))
}
let libraries: [Product] = built.filter { $0.name == "ChatClient" }.map {
    .library(name: $0.name, targets: [$0.name])
}
let plugins: [Target] = Set(built.flatMap(\.plugins)).sorted().map {
    .plugin(name: $0, capability: .buildTool(), path: "Sources/Core/\($0)")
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

let cTargets: [Target] = built.flatMap(\.cTargets).map {
    .target(name: $0, path: "ChaosTests/\($0)")
}

/// What the tests of all modules share.
let testSupport: Target = .testTarget(
    name: "TestSupport", dependencies: ["Base"], path: "Tests/Swift/TestSupport",
    swiftSettings: common)
let tidyTests: Target = .testTarget(
    name: "TidyTests", dependencies: ["TestSupport"], path: "Tests/Swift/TidyTests",
    swiftSettings: common)
let testTargets: [Target] = tested.map(tests) + (isWanted("Tidy") ? [tidyTests] : [])

let moduleTargets: [Target] = built.map(target) + built.flatMap(codeLayout)

let package = Package(
    name: "Rookery",
    // For the library `ChatClient`. The programs need Linux.
    platforms: [.iOS(.v18), .macOS(.v15)],
    products: programs + libraries + preloadedProducts,
    targets: moduleTargets + plugins + preloadedTargets + cTargets + testTargets
        + (testTargets.isEmpty ? [] : [testSupport])
)
