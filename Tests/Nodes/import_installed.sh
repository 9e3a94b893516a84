#!/usr/bin/env bash
# A team moves in with the programs of a Debian package alone: Slack's export goes in, and one of its
# people logs in and opens a picture. The programs get an empty PATH, so they cannot use Python.
#
# usage: Tests/Nodes/import_installed.sh PACKAGE [FIRST_OF_FOUR_PORTS]
set -euo pipefail

package="$(realpath "${1:?name a Debian package}")" port="${2:-19481}"
work="$(mktemp --directory)" node=
trap '[[ -z "$node" ]] || kill -KILL "$node"; wait 2>/dev/null; rm --recursive --force "$work"' EXIT
cd "$work"
dpkg-deb --extract "$package" root

mkdir --parents export/walk export/__uploads/F1
echo '[{"id": "U1", "name": "ida"}, {"id": "U2", "name": "ole"}]' >export/users.json
echo '[{"id": "C1", "name": "walk", "members": ["U1", "U2"]}]' >export/channels.json
echo '[{"ts": "1712000000.1", "user": "U2", "files": [{"id": "F1", "name": "map.png"}]}]' \
    >export/walk/2024-04-01.json
head --bytes 200000 /dev/urandom >export/__uploads/F1/map.png
# Git writes zip files, and every checkout has it.
(cd export && git init --quiet && git add . && git archive --output ../export.zip "$(git write-tree)")

cat >cluster.json5 <<END
{cluster: "move", stateDirectory: "state", nodes: [{id: 1, clientPort: $port, adminPort: $((port + 1)),
  peerPort: $((port + 2)), coordinationPort: $((port + 3))}]}
END
control() { env --ignore-environment PATH= root/usr/bin/clusterctl --config cluster.json5 "$@"; }
call() { curl --silent --show-error --fail --max-time 30 "http://127.0.0.1:$port/v1/$1" "${@:2}"; }
after() { grep --only-matching --perl-regexp "$1\K[\w.-]+" | sed --quiet 1p; }

control secrets create >/dev/null
env --ignore-environment PATH= root/usr/bin/chatnode --config cluster.json5 --node 1 2>node.log &
node=$!
control cluster init --wait 60 >/dev/null || { cat node.log && exit 1; }
control import export.zip | tee report

account='"name": "ida", "password": "correct horse"'
call passwords --request PUT --data "{$account, \"code\": \"$(after '^ida .*reset=' <report)\"}" >/dev/null
token="$(call sessions --data "{$account}" | after '"token":"')"
chat="$(call chats --oauth2-bearer "$token" | after '"chat":"')"
picture="$(call "chats/$chat/messages" --oauth2-bearer "$token" | after '"attachments":\["')"
type="$(call "attachments/$picture" --oauth2-bearer "$token" --output got --write-out '%{content_type}')"
cmp got export/__uploads/F1/map.png
[[ "$type" == image/png ]]
echo "ida has logged in and opened the picture"
