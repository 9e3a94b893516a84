import Base

extension ClusterFormat {
    /// Tells the operator what the recovery of a membership group does to tokens and server keys.
    var credentialsAfterRecovery: String {
        guard has(.endedCredentials) else {
            return "tokens and server keys whose revocation is lost are valid again: afterwards"
                + " run \"clusterctl token void\", and check \"clusterctl key list\""
        }
        return "the group's users must log in again, and its server keys are refused until"
            + " \"clusterctl key confirm\""
    }
}
