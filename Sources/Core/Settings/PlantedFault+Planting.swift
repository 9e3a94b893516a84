import Base

/// Whether the caller must break this rule on purpose.
///
/// Only a build with `ROOKERY_PLANTED_FAULTS=1` in its environment can plant faults. In all others
/// this is the constant `false`: the compiler checks the faulty code and then removes it.
@inlinable @inline(__always)
public func isPlanted(_ fault: PlantedFault) -> Bool {
    #if PLANTED_FAULTS
        PlantedFault.current ?? PlantedFault.ofProcess == fault
    #else
        false
    #endif
}

extension PlantedFault {
    #if PLANTED_FAULTS
        /// Whether this build can plant faults.
        public static let isAvailable: Bool = true

        /// The planted fault of this thread or task, so that tests can run side by side.
        @TaskLocal public static var current: PlantedFault?

        /// The planted fault of all threads of a real node or of `clusterctl`. Set it before the
        /// first thread starts.
        nonisolated(unsafe) public static var ofProcess: PlantedFault?

        /// Runs `body` with the fault planted, or with none.
        public static func plant<Result>(
            _ fault: PlantedFault?, during body: () throws -> Result
        ) rethrows -> Result {
            try $current.withValue(fault, operation: body)
        }
    #else
        public static let isAvailable: Bool = false

        public static func plant<Result>(
            _ fault: PlantedFault?, during body: () throws -> Result
        ) rethrows -> Result {
            invariant(fault == nil, "this build cannot plant faults")
            return try body()
        }
    #endif
}
