import Base
import Testing
import WebClient

// The browser checks run the web client's own minified files.
@Suite("Minified files")
struct MinifierTests {
    @Test(
        "lose comments and white space, but join no tokens and no statements",
        arguments: [
            ("// a\nconst b = /** @type {C} */ (c); // d\n\n  e();\n", "const b=(c);e();"),
            ("a - -b + +c, d++ + e, f < !--g", "a- -b+ +c,d++ +e,f< !--g"),
            ("return/* a */b", "return b"),
            ("return /* a\n */ b\n++c", "return\nb\n++c"),
            ("if (a) {\n  b(\n    ü in ö,\n  )\n}\nc", "if(a){b(ü in ö,)}\nc"),
            ("1 .toFixed(), /a/ in b, /a/ * 2", "1 .toFixed(),/a/ in b,/a/ *2"),
            ("(a) / 2 + ' / ' + b++ / 2 + c/d + ' / '", "(a)/2+' / '+b++ /2+c/d+' / '"),
            ("if (a) /b  '/.test(c) ; return / +/", "if(a)/b  '/.test(c);return/ +/"),
            ("`a ${ { b: `c ${ d } ` }.b } // e` + f", "`a ${{b:`c ${d} `}.b} // e`+f"),
            ("#long = this.#a + '#long'; #long in b", "#a=this.#b+'#long';#a in b"),
        ])
    func scripts(_ source: String, _ expected: String) {
        #expect(Minifier.script(Bytes(source)).text == expected)
    }

    @Test(
        "keep literals as they are, also unfinished ones",
        arguments: [
            #""a  // \" /* #b */ \\""#, #"/[/"]  \/ #b `/"#, "`a\n  // b \\` \\${ c }`", "' \" ü '",
        ])
    func literals(_ literal: String) {
        #expect(Minifier.script(Bytes("a = \(literal) ;")).text == "a=\(literal);")
        for count in 0..<literal.count {
            let start = Bytes(String(literal.prefix(count)))
            #expect(Minifier.script(start) == start)
        }
    }

    @Test("give different private names different short ones")
    func privateNames() {
        let source: String = (0..<3000).map { "#name\($0)" }.joined(separator: ";")
        let names = Minifier.script(Bytes(source)).array.split(separator: UInt8(ascii: ";"))
        #expect(Set(names).count == 3000)
    }

    @Test("keep the spaces that have a meaning in a style sheet")
    func styleSheet() {
        let source = """
            /* a */
            @media (b: c) and (d < 1px) {
              e :is(f, .g) .h { top: calc(1px - 2% / 3); content: "i: /* ; */"; color: #fff; }
            }
            """
        let expected = """
            @media (b:c) and (d < 1px){e :is(f,.g) .h\
            {top:calc(1px - 2% / 3);content:"i: /* ; */";color:#fff;}}
            """
        #expect(Minifier.styleSheet(Bytes(source)).text == expected)
    }
}
