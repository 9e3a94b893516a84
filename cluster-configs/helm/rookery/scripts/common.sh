# shellcheck shell=bash
# The start of every script in a pod. The scripts use only bash, coreutils, getent and clusterctl,
# because the image has little else. _pods.tpl sets the variables in capitals.
set -euo pipefail
# The first process of a container ignores SIGTERM unless it has a handler.
trap 'exit 143' TERM

file=/etc/rookery/cluster.json5

fail() {
    echo "$1" >&2
    exit 1
}

host_of() { echo "$RELEASE-$1.$DOMAIN"; }

# Prints the element of "nodes" for id $1, ordinal $2 and zone $3.
node_entry() {
    local host address=0.0.0.0
    host="$(host_of "$2")"
    # "kubectl port-forward" connects to loopback, so the client port listens on all addresses.
    [[ "${POD_IP:-}" != *:* ]] || address=::
    echo "{ id: $1, host: '$host', adminHost: '$host', bindHost: '$address',"
    [[ -z "$3" ]] || echo "  zone: '$3',"
    echo "  peerPort: 7081, clientPort: 8081, adminPort: 9081,"
    echo "  clientURL: '${CLIENT_URL/ORDINAL/$2}' },"
}

# Writes a file that names the initial nodes. Only the zone $2 of ordinal $1 is known: the other
# nodes put theirs into the cluster's node list.
#
# Each node computes the first voters from its own file, and all must get the same result. Among
# more than three nodes the zones affect that choice, so each node then gets a different zone.
write_initial_file() {
    local index zone
    {
        echo "{ nodes: ["
        for ((index = 0; index < INITIAL_NODES; index++)); do
            zone=""
            ((INITIAL_NODES <= 3)) || zone="pod:$RELEASE-$index"
            [[ "$index" != "$1" ]] || zone="$2"
            node_entry $((index + 1)) "$index" "$zone"
        done
        echo "], ${SHARDS:+shards: $SHARDS,} ${SETTINGS#\{}"
    } >"$file"
}

# Sets three arrays, whose indices are ids: peers has the addresses in the node list, zones the
# zones of those that are not leaving, and gone marks the removed ones. Fails unless a node in
# contact with a majority has answered; the arrays then have what another node remembers, if any.
# shellcheck disable=SC2034 # The scripts that follow this one read the arrays.
read_roster() {
    local table node state rest id status=0
    peers=() zones=() gone=()
    table="$(clusterctl node list)" || status=1
    while read -r node state _ _ _ _ rest; do
        [[ "$node" =~ ^n([0-9]+)$ ]] || continue
        id="${BASH_REMATCH[1]}"
        if [[ "$state" == gone ]]; then
            gone[id]=1
        else
            peers[id]="${rest##* }"
            # The column of the zone may be empty.
            [[ "$state" == leaving ]] || read -r "zones[id]" < <(echo "${rest%"${peers[id]}"}")
        fi
    done < <(echo "$table")
    return "$status"
}
