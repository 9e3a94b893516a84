# shellcheck shell=bash disable=SC2154 # common.sh sets peers and zones.
# The hook that asks the running cluster before an upgrade or a rollback, after check-values.sh. If
# it fails, Helm changes no pod. It may run in the previous release's image, so it writes no file.

seconds_left() { echo $((SECONDS < WAIT_SECONDS ? WAIT_SECONDS - SECONDS : 1)); }

# Fails if the surplus nodes take a zone with them, and fewer zones than replicas remain.
check_zones() {
    local id zone table replicas count=0 lost=""
    local -A staying=() going=()
    for id in "${!zones[@]}"; do
        if [[ "$surplus," == *",$id,"* ]]; then
            going["${zones[id]:-without a name}"]=1
        else
            staying["${zones[id]:-without a name}"]=1
            count=$((count + 1))
        fi
    done
    for zone in "${!going[@]}"; do
        [[ -n "${staying[$zone]:-}" ]] || lost+=" and zone $zone"
    done
    [[ -n "$lost" ]] || return 0
    table="$(clusterctl settings)" && [[ "$table" =~ [[:space:]]replicas\ +([0-9]+) ]] ||
        fail "The cluster does not tell its number of replicas, so no node was removed."
    replicas="${BASH_REMATCH[1]}"
    # With too few nodes, "node remove" refuses and has the better advice.
    ((${#staying[@]} >= replicas || count < replicas)) ||
        fail "With $NODES nodes the cluster would lose${lost# and}, and have fewer zones than its \
$replicas replicas. No node was removed. Move a remaining pod there first, or upgrade with \
allowZoneLoss=true."
}

if ! getent ahosts "$DOMAIN" >/dev/null; then
    echo "no pod runs"
    exit 0
fi

# Without the node list, surplus pods could be stopped while replica groups still need them.
until read_roster; do
    ((SECONDS < WAIT_SECONDS)) ||
        fail "No majority answers. To go on anyway, add --no-hooks and do not lower nodes."
    sleep 1
done
surplus=""
for id in "${!peers[@]}"; do
    [[ "${peers[id]}" =~ ^$RELEASE-([0-9]+)\."$DOMAIN": ]] || continue
    ((BASH_REMATCH[1] < NODES)) || surplus+=",$id"
done
[[ "$ALLOW_ZONE_LOSS" == true ]] || check_zones
[[ -z "$surplus" ]] || clusterctl node remove "${surplus#,}" --wait "$(seconds_left)" ||
    fail "The surplus nodes are not removed, so no pod was stopped. The lines above say why."

# A rollback is the way out of a bad upgrade, so it does not ask for a green status.
[[ "$CHANGE" == rollback ]] || clusterctl status --wait "$(seconds_left)" ||
    fail "The status is not green, so no pod was restarted. To go on anyway, add --no-hooks."
