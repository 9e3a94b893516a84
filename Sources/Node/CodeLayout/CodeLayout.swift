/// This target only gives `chatnode` its linker flags, but SwiftPM requires a source file.
/// `CodeLayout.md` among the pages of `chatnode` explains it.
enum CodeLayout {}
