import Foundation
import TestSupport

/// The project as it lies on disk and as `Package.swift` describes it.
struct Project {
    struct Module {
        let name: String
        /// Such as `Sources/Consensus/Raft`.
        let folder: String
        /// `pure`, `io` or `test`.
        let kind: String
        let uses: [String]
        /// Whether the client library needs it.
        var servesClients = false
        var isProgram = false

        /// The folder of its pages.
        var catalog: String { "\(folder)/\(name).docc" }
    }

    let files: [SourceFile]
    let modules: [Module]

    static let shared = Project()

    private init() {
        files = ["Sources", "Tests", "ChaosTests"].flatMap { Self.swiftFiles(below: $0) }
        modules = Self.modules(in: Self.text("Package.swift"))
    }

    /// Empty for a file that is not there.
    static func text(_ path: String) -> String {
        guard let data = FileManager.default.contents(atPath: Repository.path(path)) else {
            return ""
        }
        return String(decoding: data, as: UTF8.self)
    }

    /// Names in a folder, ascending.
    static func entries(_ path: String) -> [String] {
        do {
            return try FileManager.default.contentsOfDirectory(atPath: Repository.path(path))
                .sorted()
        } catch {
            return []
        }
    }

    static func exists(_ path: String) -> Bool {
        FileManager.default.fileExists(atPath: Repository.path(path))
    }

    /// The manual, and all pages of all modules.
    var pages: [String] {
        let folders = modules.map(\.catalog)
        return (folders + ["Sources/Manual"]).flatMap { folder in
            Self.entries(folder).filter { $0.hasSuffix(".md") }.map { "\(folder)/\($0)" }
        }
    }

    /// Everything else that people read: pages, scripts and configurations.
    var texts: [(path: String, lines: [String])] {
        let read = [
            "README.md", "CHANGELOG.md", "Sources/README.md", "Sources/Glossary.md",
            "Sources/ChangeIt.md", "Sources/Measurements.md",
        ]
        let folders = ["scripts", "scripts/parts", "cluster-configs"].flatMap { folder in
            Self.entries(folder).map { "\(folder)/\($0)" }
        }
        return (read + pages + folders).map {
            ($0, Self.text($0).components(separatedBy: "\n"))
        }
    }

    private static func swiftFiles(below folder: String) -> [SourceFile] {
        entries(folder).flatMap { entry -> [SourceFile] in
            let path = folder + "/" + entry
            if entry.hasSuffix(".swift") { return [SourceFile(path: path, text: text(path))] }
            return entry.contains(".") ? [] : swiftFiles(below: path)
        }
    }

    static func modules(in manifest: String) -> [Module] {
        manifest.components(separatedBy: "Module(").dropFirst().compactMap { part in
            guard let name = value(of: "name: \"", endingAt: "\"", in: part),
                let subject = value(of: "subject: .", endingAt: ",", in: part),
                let kind = value(of: "kind: .", endingAt: ",", in: part),
                let uses = value(of: "uses: [", endingAt: "]", in: part)
            else { return nil }
            let names = uses.components(separatedBy: "\"").enumerated()
            return Module(
                name: name, folder: folder(of: name, subject: subject), kind: kind,
                uses: names.filter { $0.offset % 2 == 1 }.map(\.element),
                servesClients: part.contains("servesClients: true"),
                isProgram: part.contains("isProgram: true"))
        }
    }

    private static func folder(of module: String, subject: String) -> String {
        switch subject {
        case "manual": "Sources/\(module)"
        case "faultSuites": "ChaosTests/\(module)"
        case "api": "Sources/API/\(module)"
        default: "Sources/\(subject.prefix(1).uppercased() + subject.dropFirst())/\(module)"
        }
    }

    private static func value(of key: String, endingAt end: String, in text: String) -> String? {
        guard let start = text.range(of: key) else { return nil }
        let rest = text[start.upperBound...]
        guard let stop = rest.range(of: end) else { return nil }
        return String(rest[..<stop.lowerBound])
    }
}
