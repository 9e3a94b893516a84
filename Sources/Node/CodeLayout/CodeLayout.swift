/// This target only gives `chatnode` its linker flags, but SwiftPM requires a source file.
///
/// The linker puts the node's hot functions side by side. The program has about 20 MB of code, and
/// a tenth of it does nearly all the work. The node takes less CPU time if that tenth touches few
/// pages, probably because it wakes from each sleep with cold caches. Counts of instructions do not
/// show this cost.
///
/// `hot-functions.txt` lists the symbols in their order. A release build and `scripts/package` give
/// it to lld, which comes with Swift. They link Swift's libraries statically, so that the hot
/// functions of the runtime lie among ours. `scripts/build` also gives each function a section of
/// its own. After a plain `swift build`, the linker can move only whole files.
///
/// On the module `chatnode` the flags would also reach the test program, which cannot be linked
/// statically.
///
/// The linker ignores unknown symbols, so a stale list or another toolchain costs only speed.
/// `scripts/test --long layout` fails when a tenth of the symbols are gone. Then run `scripts/bench
/// layout`, and commit the list.
///
/// That command needs wrk, openssl and LLVM's BOLT (Debian: `bolt-19` and `libbolt-19-dev`). BOLT
/// counts every call in a copy of the node under several loads, and puts callers beside their
/// callees. Sampling would miss hundreds of small functions, each of which would touch a page of
/// its own.
///
/// Swift's runtime starts the program `swift-backtrace` to write a crash report. A static runtime
/// looks for it near `chatnode`, and not in the toolchain. So `scripts/build` puts a link beside
/// the node. A copy of the node, or the release of a plain `swift build`, needs such a link too.
///
/// `scripts/package` puts the toolchain's `swift-backtrace-static` there instead, which needs none
/// of Swift's libraries. It keeps the node's symbols and drops its line tables, so an installed
/// node's reports name functions, but no lines.
enum CodeLayout {}
