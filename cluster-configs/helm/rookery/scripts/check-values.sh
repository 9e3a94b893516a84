# shellcheck shell=bash disable=SC2154 # common.sh sets file.
# The first hook before an installation, an upgrade or a rollback. If it fails, Helm changes no pod.

# Fails if clusterctl refuses the address $1 or the bucket's values. It checks them before the
# credentials, and gets none here. So it sends no request, and an outage blocks no upgrade.
check_bucket() {
    local answer status=0
    answer="$(
        unset AWS_ACCESS_KEY_ID AWS_WEB_IDENTITY_TOKEN_FILE
        [[ -z "${AWS_ROLE_ARN:-}" ]] || export AWS_WEB_IDENTITY_TOKEN_FILE=/dev/null
        clusterctl backups "$1" 2>&1
    )" || status=$?
    [[ "$status" != 2 || "$answer" == *"set AWS_ACCESS_KEY_ID"* ]] ||
        fail "Jobs could not use the bucket with these values:"$'\n'"$answer"
}

write_initial_file "" ""
findings="$(clusterctl config check "$file" 2>&1)" ||
    fail "Nodes would not start with these settings and secrets:"$'\n'"$findings"
# The check only warns of a missing file.
[[ "$findings" != *"does not exist"* ]] ||
    fail "The Secret \"$SECRET\" is missing, or lacks a file:"$'\n'"$findings"
[[ -z "$TO" ]] || check_bucket "$TO"
[[ -z "$RESTORE" ]] || check_bucket "$RESTORE"

# This also shows that DNS works, on which the tests for running pods rely.
getent ahosts "kubernetes.default.svc.$CLUSTER_DOMAIN" >/dev/null ||
    fail "No name ends in svc.$CLUSTER_DOMAIN. Set clusterDomain to the domain of your Kubernetes."
[[ -z "$RESTORE" ]] || ! getent ahosts "$DOMAIN" >/dev/null ||
    fail "Pods of this release run. A restore needs a new release."
