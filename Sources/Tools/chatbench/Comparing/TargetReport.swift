import Base

/// Compares Rookery's benchmark figures with its performance targets. A target names one or more
/// cases, which are loads of the benchmark, and is met if one of them meets it. Some targets are
/// relative to the figure of another system, a peer.
struct TargetReport {
    /// The result of one target in one case.
    struct Line {
        let target: Target
        let caseName: String
        /// Rookery's figure; nil if it was not measured.
        let ours: Double?
        /// The peer's figure; nil if it was not measured, or if the target is absolute.
        let theirs: Double?

        /// Nil if a figure that the target needs was not measured.
        var isMet: Bool? {
            guard let ours else { return nil }
            switch target.bound {
            case .timesAtLeast(let factor, _): return ratio.map { $0 >= factor }
            case .timesAtMost(let factor, _): return ratio.map { $0 <= factor }
            case .atLeast(let least): return ours >= least
            case .atMost(let most): return ours <= most
            // Such a target only asks that the figure is measured.
            case .stated: return true
            }
        }

        var ratio: Double? {
            guard let ours, let theirs, theirs > 0 else { return nil }
            return ours / theirs
        }
    }

    /// For each target, a line for each of its cases.
    let lines: [[Line]]

    init(_ table: FigureTable) {
        lines = Target.all.map { target in
            let theirs = target.peer.flatMap {
                table.median(target.figure, $0.peer, $0.caseName)
            }
            return target.caseNames.map { caseName in
                let ours = table.median(target.figure, Comparison.ourName, caseName)
                return Line(target: target, caseName: caseName, ours: ours, theirs: theirs)
            }
        }
    }

    /// A sentence for each target that no case meets, or that was not measured.
    var shortfalls: [String] {
        lines.compactMap { lines in
            guard !lines.contains(where: { $0.isMet == true }) else { return nil }
            // Report a case that was measured and missed, or else the main case as not measured.
            return (lines.first { $0.isMet == false } ?? lines.first)?.shortfall
        }
    }

    var markdown: [String] {
        var rows = [
            "| target | case, by | ours | wanted | ratio | met |",
            "| --- | --- | ---: | ---: | ---: | --- |",
        ]
        for lines in lines {
            for (index, line) in lines.enumerated() where index == 0 || line.ours != nil {
                rows.append(line.markdown)
            }
        }
        return rows
    }
}

extension Target {
    var peer: Comparison.Other? {
        switch bound {
        case .timesAtLeast(_, let other), .timesAtMost(_, let other): other
        case .atLeast, .atMost, .stated: nil
        }
    }

    /// The target in words.
    fileprivate var text: String {
        switch bound {
        case .timesAtLeast(let factor, let other):
            "\(name) at least \(Figure.hundredths(factor)) x \(other.peer) `\(other.caseName)`"
        case .timesAtMost(let factor, let other):
            "\(name) at most \(Figure.hundredths(factor)) x \(other.peer) `\(other.caseName)`"
        case .atLeast(let least): "\(name) at least \(value(least))"
        case .atMost(let most): "\(name) at most \(value(most))"
        case .stated: "\(name) stated"
        }
    }

    private var name: String {
        switch figure {
        case "ops_s" where caseNames[0].hasPrefix("list"): "lists/s"
        case "ops_s" where caseNames[0].hasPrefix("page"): "pages/s"
        case "ops_s" where caseNames[0].hasPrefix("search"): "searches/s"
        case "ops_s" where caseNames[0].hasPrefix("sync"): "syncs/s"
        case "ops_s": caseNames[0].hasPrefix("members") ? "changes/s" : "messages/s"
        case "account_bytes": "bytes for each account and node"
        case "restart_us": "restart"
        case "node_restart_us": "restart of one node"
        case "crash_restart_us": "restart after SIGKILL"
        case "p50_us": "p50"
        case "p99_us": "p99"
        case "socket_bytes": "bytes for each socket"
        case "idle_cpu_percent": "percent of a processor"
        case "reconnect_us": "until all are connected again"
        case "silence_us": "longest silence"
        case "whole_search_us": "whole search"
        case "srv_cpu_s_100k": "servers' CPU for 100,000"
        case "longest_turn_us": "longest turn"
        case "delivery_p50_us": "delivery p50"
        case "node_rss_mb": "resident MiB of the largest node"
        case "p99_times": "p99 of sends in times the quiet one"
        case "upload_mb_s": "MB/s of uploads beside sends"
        case "upload_alone_mb_s": "MB/s of uploads alone"
        case let other: other
        }
    }

    fileprivate func value(_ value: Double) -> String {
        guard 0..<1e15 ~= value else { return "-" }
        if ["_percent", "_times", "_mb_s"].contains(where: figure.hasSuffix) {
            return Figure.hundredths(value)
        }
        if figure.hasSuffix("_us") { return Figure.microseconds(UInt64(value + 0.5)) }
        return figure == "ops_s" || figure.hasSuffix("_bytes") || figure.hasSuffix("_mb")
            ? Int(value + 0.5).groupedDigits : "\(Figure.hundredths(value)) s"
    }
}

extension TargetReport.Line {
    fileprivate var markdown: String {
        let overHTTP = [
            "_http", "members", "accounts", "list", "search", "page", "sync", "uploads",
        ]
        let isHTTP = overHTTP.contains { caseName.contains($0) }
        let cells = [
            target.text, "\(caseName), \(isHTTP ? "HTTP" : "WebSocket")",
            ours.map(target.value) ?? "-", wanted,
            ratio.map { "\(Figure.hundredths($0)) x" } ?? "-",
            isMet.map { $0 ? "yes" : "**no**" } ?? "**not measured**",
        ]
        return "| " + cells.joined(separator: " | ") + " |"
    }

    private var wanted: String {
        switch target.bound {
        case .timesAtLeast(let factor, _), .timesAtMost(let factor, _):
            theirs.map { target.value(factor * $0) } ?? "-"
        case .atLeast(let bound), .atMost(let bound): target.value(bound)
        case .stated: ""
        }
    }

    fileprivate var shortfall: String {
        let name = "\(caseName): \(target.figure)"
        let of = target.peer.map { "\($0.peer)'s \($0.caseName)" } ?? ""
        guard let ours, isMet != nil else {
            return of.isEmpty ? "\(name): not measured" : "\(name) beside \(of): not measured"
        }
        let times = Figure.hundredths(ratio ?? 0)
        switch target.bound {
        case .timesAtLeast(let factor, _):
            return "\(name) is \(times) times \(of), not \(Figure.hundredths(factor)) times or more"
        case .timesAtMost(let factor, _):
            return "\(name) is \(times) times \(of), not \(Figure.hundredths(factor)) times or less"
        case .atLeast(let least):
            return "\(name) is \(target.value(ours)), not \(target.value(least)) or more"
        case .atMost(let most):
            return "\(name) is \(target.value(ours)), not \(target.value(most)) or less"
        case .stated: return name
        }
    }
}
