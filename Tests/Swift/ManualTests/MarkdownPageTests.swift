import Manual
import Testing

@Suite struct MarkdownPageTests {
    @Test(arguments: [
        ("a\nb\n\n#c", "<p>a b</p><p>#c</p>"),
        ("## 1. `a_b`, C", #"<h2 id="1-a_b-c">1. <code>a_b</code>, C</h2>"#),
        ("**a `b`** `**`", "<p><strong>a <code>b</code></strong> <code>**</code></p>"),
        (#"<b c="&">ü"#, "<p>&lt;b c=&quot;&amp;&quot;>ü</p>"),
        ("` ** [a] [b]( <http", "<p>` ** [a] [b]( &lt;http</p>"),
        ("[a](b.md#c)", #"<p><a href="docs/b#c">a</a></p>"#),
        (
            #"<a id="a"></a>[b](c.md)"#,
            #"<p>&lt;a id=&quot;a&quot;>&lt;/a><a href="docs/c">b</a></p>"#
        ),
        (#"<a id="a" b="c"></a>"#, #"<p>&lt;a id=&quot;a&quot; b=&quot;c&quot;>&lt;/a></p>"#),
        ("<http://a/b.md>", #"<p><a href="http://a/b.md">http://a/b.md</a></p>"#),
        (#"a! !["b"](c.png)"#, #"<p>a! <img src="docs/c.png" alt="&quot;b&quot;"></p>"#),
        (
            "```sh\n# <a>\n```\nb",
            #"<pre tabindex=0 data-language="sh"><code># &lt;a></code></pre><p>b</p>"#
        ),
        ("```\nunclosed", "<pre tabindex=0><code>unclosed</code></pre>"),
        ("    a", "<pre tabindex=0><code>a</code></pre>"),
        ("- a\n  b\n- c", "<ul><li><p>a b</p></li><li><p>c</p></li></ul>"),
        (
            "2. a\n   ```\n   b\n   ```",
            #"<ol start="2"><li><p>a</p><pre tabindex=0><code>b</code></pre></li></ol>"#
        ),
        (
            "| a | b |\n| --- | ---: |\n| | c \\| d |",
            #"<figure tabindex=0><table><tr><th>a</th><th class="end">b</th></tr>"#
                + #"<tr><td></td><td class="end">c | d</td></tr></table></figure>"#
        ),
    ])
    func `markup becomes HTML, and the rest stays text`(source: String, html: String) {
        #expect(MarkdownPage(Array(source.utf8), base: "docs/").html.filter { $0 != "\n" } == html)
    }
}
