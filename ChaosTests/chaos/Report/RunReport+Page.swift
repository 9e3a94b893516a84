import Base
import FaultTesting

extension RunReport {
    private static let faultRowsMaximum = 500

    /// One file without scripts, which loads nothing else.
    public var page: String {
        let facts = facts.map { "<dt>\($0.name)</dt><dd>\($0.text.markup)</dd>\n" }.joined()
        let totals = totals.map {
            "<li\($0.isBad ? " class=\"bad\"" : "")><b>\($0.text)</b>\($0.name)</li>\n"
        }
        return """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta http-equiv="Content-Security-Policy"
              content="default-src 'none'; style-src 'unsafe-inline'">
            <title>\(pictureTitle.markup)</title>
            <style>\(Self.style)</style>
            <main>
            <h1 class="\(outcomeName)">\(sentence.markup)</h1>
            <dl>
            \(facts)</dl>
            <div class="wide">\(picture)</div>
            \(violationsSection)\(doubts.isEmpty ? "" : "<h2>Doubts</h2>\n" + Self.list(doubts))\
            <h2>Messages</h2>
            <ul class="totals">
            \(totals.joined())</ul>
            <p class="note">A refused message broke a rule of its chat. An unknown one ended without
            an acknowledgement, and may be stored. p50 and p99 are times from sending to the
            acknowledgement, with all repeats. A pause is a time in which a message group answered
            no probe at all, or none at one unharmed node.</p>
            <h2>Checkers</h2>
            \(checkers.html)\(faultsSection)\(repetitionSection)</main>
            </html>

            """
    }

    private var violationsSection: String {
        let shown = evidence(limit: 20, linesMaximum: 12)
        guard !shown.isEmpty else { return "" }
        let articles = shown.map { evidence in
            let lists = [
                ("Operations", evidence.operations), ("Faults of that time", evidence.faults),
            ]
            .filter { !$1.isEmpty }.map { "<h4>\($0)</h4>\n" + Self.list($1) }
            return
                "<article><h3>\(evidence.checker.markup)</h3>\n<p>\(evidence.detail.markup)</p>\n"
                + lists.joined() + "</article>\n"
        }
        let rest = verdict.violations.count - shown.count
        return "<h2>Violations</h2>\n" + articles.joined()
            + (rest > 0 ? "<p>And \(rest.counting("more violation")).</p>\n" : "")
    }

    private var faultsSection: String {
        let faults = record.log.faults
        guard !faults.isEmpty else { return "" }
        let shown = faults.prefix(Self.faultRowsMaximum)
        let each = table(of: shown, withDetails: shown.contains { !$0.detail.isEmpty }).html
        let title = shown.count < faults.count ? "The first \(shown.count) faults" : "Each fault"
        let tables =
            faults.count > ReportTable.singleFaultsMaximum
            ? "\(faultsByKind.html)<details><summary>\(title)</summary>\n\(each)</details>\n" : each
        return """
            <h2>Faults</h2>
            \(tables)<p class="note">A row covers its faults and the second after each. Faults that overlap
            share their figures. The problems are those of <code>clusterctl problems</code>, which
            lists most of them only after some seconds.</p>

            """
    }

    private var repetitionSection: String {
        guard !command.isEmpty else { return "" }
        return """
            <h2>Repeat the run</h2>
            <pre>\(command.markup)</pre>
            <p class="note">That repeats the faults and the operations, but not their exact timing.
            The folder of this page also has the history, the faults and each node's log.</p>

            """
    }

    private static func list(_ lines: [String]) -> String {
        "<ul>\n" + lines.map { "<li>\($0.markup)</li>\n" }.joined() + "</ul>\n"
    }

    private static let style = """

        :root { color-scheme: light dark; --paper: #fff; --ink: #1f2328; --soft: #59636e;
          --line: #d8dee4; --panel: #f6f8fa; --good: #1a7f37; --bad: #cf222e; --doubt: #9a6700 }
        @media (prefers-color-scheme: dark) { :root { --paper: #0d1117; --ink: #e6edf3;
          --soft: #9aa4af; --line: #30363d; --panel: #161b22; --good: #3fb950; --bad: #ff7b72;
          --doubt: #d29922 } }
        body { margin: 0; background: var(--paper); color: var(--ink);
          font: 15px/1.5 system-ui, sans-serif }
        main { max-width: 960px; margin: 0 auto; padding: 24px 16px 48px }
        h1, dd, p, li, pre { overflow-wrap: anywhere }
        h1 { margin: 0 0 20px; padding: 14px 18px; font-size: 21px; line-height: 1.35;
          background: var(--panel); border-left: 6px solid var(--doubt); border-radius: 6px }
        h1.passed { border-color: var(--good) }
        h1.violated { border-color: var(--bad) }
        h2 { margin: 32px 0 10px; font-size: 18px }
        h3 { margin: 0; font-size: 16px; color: var(--bad) }
        h4 { margin: 10px 0 0; font-size: 13px; color: var(--soft) }
        dl { display: grid; grid-template-columns: auto 1fr; gap: 2px 18px; margin: 0 0 20px }
        dt, th, .note { color: var(--soft) }
        dd { margin: 0 }
        .note { font-size: 13px }
        .wide { overflow-x: auto }
        svg { display: block; width: 100%; min-width: 720px; height: auto }
        table { width: 100%; border-collapse: collapse; font-size: 14px }
        th, td { padding: 5px 16px 5px 0; border-bottom: 1px solid var(--line); text-align: left;
          vertical-align: top }
        th { font-weight: 500 }
        th, .number { white-space: nowrap }
        .number { text-align: right; font-variant-numeric: tabular-nums }
        .bad { color: var(--bad); font-weight: 600 }
        .totals { display: flex; flex-wrap: wrap; gap: 8px; margin: 0; padding: 0 }
        .totals li { flex: auto; padding: 8px 12px; list-style: none; font-size: 13px;
          background: var(--panel); border-radius: 6px }
        .totals b { display: block; font-size: 20px }
        article { margin: 10px 0; padding: 12px 16px; border: 1px solid var(--line);
          border-radius: 6px }
        article p, article ul { margin: 2px 0 }
        article ul, pre, code { font: 13px/1.5 ui-monospace, monospace }
        pre { padding: 12px 16px; white-space: pre-wrap; background: var(--panel);
          border-radius: 6px }
        summary { margin: 12px 0 4px; cursor: pointer }

        """
}
