import ChatTypes

// The schemas for the key packages of MLS (RFC 9420). A device stores them in advance, so that
// others can claim one to add the device to an end-to-end encrypted chat.
extension Schema {
    private static let keyPackage: Schema = base64(bytesMaximum: KeyPackageBounds.bytesMaximum)
    private static let suite: Schema = number(from: 1, through: Int64(UInt16.max))
        .noting("The number of a cipher suite of MLS.")

    public static let keyPackagesRequest: Schema = object(
        "KeyPackagesRequest",
        [
            "packages?": list(keyPackage, atMost: KeyPackageBounds.oneTimeMaximum),
            "last_resort?": keyPackage, "suite?": suite,
            "expires?": time.noting("From then on, these packages are not given out."),
        ])

    public static let keyPackagesAnswer: Schema = object(
        "KeyPackagesAnswer", ["key_packages": number, "last_resort": flag])

    public static let claimKeysRequest: Schema = object(
        "ClaimKeysRequest",
        ["users": list(id, atMost: KeyPackageBounds.usersMaximum), "suite?": suite])

    private static let claimedKey: Schema = object(
        "ClaimedKey", ["user": id, "device": id, "package": keyPackage, "last_resort?": flag])

    public static let claimKeysAnswer: Schema = object(
        "ClaimKeysAnswer", ["keys": list(claimedKey)])
}
