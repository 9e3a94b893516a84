public import Settings

#if PLANTED_FAULTS
    import Glibc
    import SystemIO
#endif

/// Faults in real processes, by which `chaos --plant` shows that its checkers work.
extension PlantedFault {
    /// Ends the line of `--version` in a build that can plant faults.
    public static let versionMark: String = ", can plant faults"

    /// What the line of `--version` ends with in this build.
    public static var versionSuffix: String { isAvailable ? versionMark : "" }

    /// Plants the fault that `ROOKERY_PLANT` names, and ends the process if it names none. A build
    /// that cannot plant faults does not read the variable.
    public static func plantFromEnvironment() {
        #if PLANTED_FAULTS
            guard let name = getenv("ROOKERY_PLANT").map({ String(cString: $0) }) else { return }
            ofProcess = PlantedFault(rawValue: name)
            // The library that `chaos` preloads has this fault.
            guard ofProcess == nil, name != "syncsDoNothing" else { return }
            StandardError.write("ROOKERY_PLANT: there is no planted fault \"\(name)\"\n")
            exit(2)
        #endif
    }
}
