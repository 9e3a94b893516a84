// swift-tools-version: 6.2
import PackageDescription

// Every module with its layer, its kind and the modules that it uses. The manifest refuses to
// evaluate if one of them breaks a rule below. The build runs with
// `--explicit-target-dependency-import-check error`, so undeclared imports fail as well.
// Sources/README.md describes the modules.

/// A module may use modules of lower layers only. In `base`, the order of declaration counts.
enum Layer: Int {
    case base, mechanisms, stateMachines, services, node, programs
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
    let layer: Layer
    let kind: Kind
    let uses: [String]
    /// The client library needs it. Such a module is built without the `fast` flags.
    var servesClients = false
    var hasTests = true
    /// Its pages, scripts and style sheets are compiled in, see Sources/EmbedFiles.
    var embedsFiles = false
    /// Modules that only the tests need, such as the other end of a protocol.
    var testUses: [String] = []
    /// Folders beside the tests that they read by themselves.
    var testFiles: [String] = []
}

let modules: [Module] = [
    // Base: what the standard library lacks, ids and times, settings.
    Module(
        name: "CSystem", layer: .base, kind: .pure, uses: [], servesClients: true,
        hasTests: false),
    Module(name: "Base", layer: .base, kind: .pure, uses: ["CSystem"], servesClients: true),
    Module(name: "Settings", layer: .base, kind: .pure, uses: ["Base"]),
    // Mechanisms: one algorithm or protocol each.
    Module(
        name: "Raft", layer: .mechanisms, kind: .pure, uses: ["Base", "Settings"],
        testFiles: ["Scenarios"]),
    Module(name: "LogStorage", layer: .mechanisms, kind: .pure, uses: ["Base", "Settings"]),
    Module(name: "Placement", layer: .mechanisms, kind: .pure, uses: ["Base"]),
    Module(name: "Credentials", layer: .mechanisms, kind: .pure, uses: ["Base"]),
    Module(
        name: "HTTPWire", layer: .mechanisms, kind: .pure, uses: ["Base"], servesClients: true),
    Module(
        name: "ChatWire", layer: .mechanisms, kind: .pure, uses: ["Base"], servesClients: true),
    Module(name: "AdminWire", layer: .mechanisms, kind: .pure, uses: ["Base", "Settings"]),
    Module(name: "ZooKeeperWire", layer: .mechanisms, kind: .pure, uses: ["Base"]),
    Module(
        name: "SystemIO", layer: .mechanisms, kind: .io, uses: ["CSystem", "Base"],
        servesClients: true),
    // State machines: what replica groups agree on.
    Module(
        name: "Coordination", layer: .stateMachines, kind: .pure,
        uses: ["ZooKeeperWire", "Base", "Settings"]),
    Module(name: "Membership", layer: .stateMachines, kind: .pure, uses: ["Base"]),
    Module(
        name: "Messages", layer: .stateMachines, kind: .pure,
        uses: ["Placement", "Base", "Settings"]),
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
            "Messages", "Membership", "ChatWire", "HTTPWire", "Credentials", "Placement", "Base",
            "Settings",
        ]),
    Module(
        name: "CoordinationService", layer: .services, kind: .pure,
        uses: ["Coordination", "ZooKeeperWire", "Credentials", "Base", "Settings"]),
    Module(
        name: "Controller", layer: .services, kind: .pure,
        uses: ["Placement", "ZooKeeperWire", "Base", "Settings"]),
    Module(
        name: "ClientCore", layer: .services, kind: .pure, uses: ["ChatWire", "HTTPWire", "Base"],
        servesClients: true),
    Module(
        name: "Configuration", layer: .services, kind: .io,
        uses: ["Placement", "Base", "Settings"]),
    // Node: the services together.
    Module(
        name: "ClusterNode", layer: .node, kind: .pure,
        uses: [
            "Gateway", "Replication", "HistoryStorage", "Peering", "Controller",
            "CoordinationService", "Coordination", "Messages", "Membership", "AdminWire",
            "HTTPWire",
            "ZooKeeperWire", "Placement", "Credentials", "Raft", "LogStorage", "Base", "Settings",
        ],
        testUses: ["ChatWire"], testFiles: ["Formats"]),
    Module(
        name: "Backup", layer: .node, kind: .pure,
        uses: [
            "Replication", "HistoryStorage", "Coordination", "Messages", "Membership", "Placement",
            "Raft", "LogStorage", "Base", "Settings",
        ]),
    Module(
        name: "ChatClient", layer: .node, kind: .io,
        uses: ["ClientCore", "ChatWire", "HTTPWire", "SystemIO", "Base"], servesClients: true,
        hasTests: false),
    // Programs.
    Module(
        name: "terminalchat", layer: .programs, kind: .io, uses: ["ChatClient"], hasTests: false),
    Module(
        name: "chatnode", layer: .programs, kind: .io,
        uses: [
            "ClusterNode", "Configuration", "Gateway", "HTTPWire", "HistoryStorage", "LogStorage",
            "SystemIO", "CSystem", "Base", "Settings",
        ],
        embedsFiles: true,
        testUses: [
            "Raft", "Controller", "CoordinationService", "Peering", "ZooKeeperWire", "ChatWire",
        ]),
    Module(
        name: "clusterctl", layer: .programs, kind: .io,
        uses: [
            "Backup", "HistoryStorage", "LogStorage",
            "Configuration", "AdminWire", "ChatWire", "HTTPWire", "SystemIO", "Base", "Settings",
            "Credentials",
        ]),
    Module(
        name: "chatbench", layer: .programs, kind: .io,
        uses: [
            "Configuration", "ClientCore", "ChatWire", "HTTPWire", "AdminWire", "ZooKeeperWire",
            "LogStorage", "Placement", "SystemIO", "Base",
        ]),
    Module(
        name: "simulate", layer: .programs, kind: .test,
        uses: [
            "ClusterNode", "Gateway", "Replication", "HistoryStorage", "Peering",
            "CoordinationService", "ClientCore", "Coordination", "Messages", "AdminWire",
            "ChatWire", "HTTPWire",
            "ZooKeeperWire", "Placement", "Raft", "LogStorage", "Base", "Settings",
        ]),
    Module(
        name: "chaos", layer: .programs, kind: .test,
        uses: [
            "Configuration", "ClientCore", "AdminWire", "ChatWire", "HTTPWire", "Placement",
            "SystemIO", "Base", "Settings",
        ]),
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
            || (user.layer == .base && used.module.layer == .base && used.offset < offset)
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

/// `scripts/test MODULE` builds one module, what it needs, and its tests. `Tidy` needs none.
let only: String? = Context.environment["ROOKERY_MODULE"]
let built: [Module] = {
    guard let name = only else { return modules }
    guard name != "Tidy" else { return [] }
    var names: Set<String> = []
    func add(_ name: String) {
        guard names.insert(name).inserted else { return }
        module(name, for: "ROOKERY_MODULE").module.uses.forEach(add)
    }
    add(name)
    module(name, for: "ROOKERY_MODULE").module.testUses.forEach(add)
    return modules.filter { names.contains($0.name) }
}()
let tested: [Module] = built.filter { $0.hasTests && $0.name == only ?? $0.name }

/// Builds with faults to plant, for `simulate --plant`; keep them in a folder of their own
/// (`--scratch-path .build-planted`).
let planted: [SwiftSetting] =
    Context.environment["ROOKERY_PLANTED_FAULTS"] == nil ? [] : [.define("PLANTED_FAULTS")]

let common: [SwiftSetting] =
    [
        .swiftLanguageMode(.v6),
        .enableUpcomingFeature("ExistentialAny"),
        .enableUpcomingFeature("MemberImportVisibility"),
        .treatAllWarnings(as: .error),
    ] + planted

/// Measured: without the first, generics are not specialised across modules (65 times slower
/// decoding); without the second, every mutation of a class property is checked at run time.
let fast: [SwiftSetting] = [
    .unsafeFlags(
        ["-cross-module-optimization", "-enforce-exclusivity=unchecked"],
        .when(configuration: .release))
]

func target(_ module: Module) -> Target {
    let uses = module.uses.map { Target.Dependency.byName(name: $0) }
    let settings = module.servesClients ? common : common + fast
    if module.name == "CSystem" {
        return .target(name: module.name, linkerSettings: [.linkedLibrary("crypt")])
    }
    return module.layer == .programs
        ? .executableTarget(
            name: module.name, dependencies: uses, swiftSettings: settings,
            plugins: module.embedsFiles ? ["EmbedFiles"] : [])
        : .target(name: module.name, dependencies: uses, swiftSettings: settings)
}

func tests(_ module: Module) -> Target {
    let uses = ([module.name] + module.uses + module.testUses).map {
        Target.Dependency.byName(name: $0)
    }
    return .testTarget(
        name: "\(module.name)Tests", dependencies: uses, exclude: module.testFiles,
        swiftSettings: common)
}

let programs: [Product] = built.filter { $0.layer == .programs }.map {
    .executable(name: $0.name, targets: [$0.name])
}
let libraries: [Product] = built.filter { $0.name == "ChatClient" }.map {
    .library(name: $0.name, targets: [$0.name])
}
let plugins: [Target] =
    built.contains(where: \.embedsFiles)
    ? [.plugin(name: "EmbedFiles", capability: .buildTool(), path: "Sources/EmbedFiles")] : []

let package = Package(
    name: "Rookery",
    products: programs + libraries,
    targets: built.map(target) + plugins + tested.map(tests)
        + (only == nil || only == "Tidy"
            ? [.testTarget(name: "TidyTests", swiftSettings: common)] : [])
)
