# shellcheck shell=bash disable=SC2154 # common.sh sets file, peers and gone.
# The init container: chooses the node's id, keeps it on the volume, and writes the node's file.
# It runs once for each pod, so a removed node does not join again when its container restarts.

data=/var/lib/rookery
ordinal="${POD##*-}"
host="$(host_of "$ordinal")"
if [[ "$SHARE_WORKERS" == true ]]; then
    # This keeps a group's voters on different workers. The name must never change its form: during
    # a rolling update, two pods of one worker would seem to be in different zones.
    zone="$WORKER"
else
    # The prefix makes the cluster report that it does not know the real zone.
    zone="${ZONE:-worker:${WORKER:0:246}}"
fi

# Prints the cluster id from the output $1 of "clusterctl status --json", if it has one.
cluster_id_in() { [[ ! "$1" =~ \"cluster_id\":\"([^\"]+)\" ]] || echo "${BASH_REMATCH[1]}"; }

# Succeeds if the cluster that this volume's node had joined is green, and so has all its replicas
# and misses no file. A removal alone proves too little: another cluster may use the same ids.
is_data_elsewhere() {
    local report
    [[ -s "$data/cluster-id" ]] && report="$(clusterctl status --wait 60 --json)" &&
        [[ "$(cluster_id_in "$report")" == "$(<"$data/cluster-id")" ]]
}

[[ ! -e "$data/restoring" ]] || fail "The restore of this volume has not ended. Set restore again."

# A node ends if it cannot listen on the address of its name.
until [[ "$(getent ahosts "$host")" == *"$POD_IP "* ]]; do
    echo "waiting until $host resolves to $POD_IP"
    sleep 1
done

# A cluster that is down must be able to start, so this goes on without an answer.
read_roster || true
id=""
if [[ -e "$data/id" ]]; then
    id="$(<"$data/id")"
    [[ "$id" =~ ^[1-9][0-9]{0,4}$ ]] || fail "$data/id must hold the number of this volume's node."
elif ((ordinal < INITIAL_NODES)); then
    id=$((ordinal + 1))
    for known in "${!peers[@]}"; do
        [[ "${peers[known]}" != "$host:7081" ]] || id="$known"
    done
fi

if [[ -n "$id" && -n "${gone[id]:-}" ]]; then
    if [[ ! -e "$data/n$id" ]]; then
        echo "n$id was removed from the cluster"
    elif is_data_elsewhere; then
        echo "n$id was removed from the cluster, which is green without it: deleting its data"
        rm --recursive --force "$data/n$id"
    else
        mv --no-target-directory "$data/n$id" "$data/removed-n$id-$EPOCHSECONDS"
    fi
    id=""
fi
for folder in "$data"/removed-n*; do
    [[ ! -e "$folder" ]] || echo "$folder has the data of a removed node. Delete it once the" \
        "status is green and you miss no messages."
done
while [[ -z "$id" ]]; do
    # A node that is behind may still name the id that was removed.
    if answer="$(clusterctl node add "$host" --zone "$zone" --json)" &&
        [[ "$answer" =~ \"node\":([0-9]+) && -z "${gone[BASH_REMATCH[1]]:-}" ]]; then
        id="${BASH_REMATCH[1]}"
        # The command fails because this node has not started yet, but it prints the cluster id.
        cluster_id_in "$(clusterctl status --json 2>&1 || true)" >"$data/cluster-id"
    else
        echo "waiting for the cluster to give this pod an id"
        sleep 2
    fi
done
echo "$id" >"$data/id.new"
sync "$data/id.new"
mv "$data/id.new" "$data/id"
sync "$data"

if ((ordinal < INITIAL_NODES && id == ordinal + 1)); then
    write_initial_file "$ordinal" "$zone"
else
    entry="$(node_entry "$id" "$ordinal" "$zone")"
    echo "{ nodes: [$entry], seeds: ['$DOMAIN:7081'], ${SETTINGS#\{}" >"$file"
fi
echo "this pod is n$id in zone $zone"
