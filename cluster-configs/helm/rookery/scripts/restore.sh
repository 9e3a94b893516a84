# shellcheck shell=bash disable=SC2154 # common.sh sets file.
# Fills the volume of one initial node from a backup. It may be repeated until a node has started.

data=/var/lib/rookery
node="n$((ORDINAL + 1))"

[[ ! -e "$data/id" ]] || fail "A node has run on this volume. A restore needs new volumes."
[[ ! -e "$data/$node" || -e "$data/restoring" || -e "$data/restored" ]] ||
    fail "This volume has a folder $node of unknown origin. A restore needs new volumes."
# No node starts on a volume that has this file.
touch "$data/restoring"
sync "$data"

write_initial_file "" ""
clusterctl restore "$RESTORE" --config "$file" --scratch /scratch --into /scratch/nodes \
    ${ROOKERY_RESTORE_FILES:+--files "$ROOKERY_RESTORE_FILES"}
# The files of an earlier attempt stay until their replacement has been fetched and checked.
rm --recursive --force "${data:?}/$node"
cp --recursive "/scratch/nodes/$node" "$data/$node"
sync --file-system "$data"
mv "$data/restoring" "$data/restored"
sync "$data"
