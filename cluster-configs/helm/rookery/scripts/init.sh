# shellcheck shell=bash disable=SC2154 # common.sh sets file.
# Founds the cluster when all initial nodes run. It changes nothing if one of them has data.

write_initial_file "" ""
# Empty nodes have no node list, so their addresses come from the file.
unset ROOKERY_ADDRESS
until clusterctl cluster init --config "$file"; do sleep 1; done
