public import Settings

#if PLANTED_FAULTS
    import Glibc
    import SystemIO
#endif

/// Switches on a deliberate bug (a planted fault) in a real process. With `chaos --plant`, the
/// fault tests use such bugs to show that their checkers find them.
extension PlantedFault {
    /// The text that ends the line of `--version` in a build that can plant faults.
    public static let versionMark: String = ", can plant faults"

    /// What the line of `--version` ends with in this build.
    public static var versionSuffix: String { isAvailable ? versionMark : "" }

    /// Plants the fault that `ROOKERY_PLANT` names, if that variable is set. An unknown name ends
    /// the process. A build that cannot plant faults does not read the variable.
    public static func plantFromEnvironment() {
        #if PLANTED_FAULTS
            guard let name = getenv("ROOKERY_PLANT").map({ String(cString: $0) }) else { return }
            ofProcess = PlantedFault(rawValue: name)
            // `syncsDoNothing` is implemented by the library that `chaos` preloads, not by this
            // program.
            guard ofProcess == nil, name != "syncsDoNothing" else { return }
            StandardError.write("ROOKERY_PLANT: there is no planted fault \"\(name)\"\n")
            exit(2)
        #endif
    }
}
