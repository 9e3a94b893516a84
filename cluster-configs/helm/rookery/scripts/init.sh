# shellcheck shell=bash disable=SC2154 # common.sh sets file.
# Founds the cluster when all initial nodes run. It changes nothing if one of them has data.

write_initial_file "" ""
# Empty nodes have no node list, so their addresses come from the file.
unset ROOKERY_ADDRESS
until said="$(clusterctl cluster init --config "$file" 2>&1)"; do
    # A job that went on beside an unhealthy cluster would found another if its volumes were lost.
    [[ "$said" != *"the cluster exists already"* ]] || break
    echo "$said"
    sleep 1
done
echo "$said"
