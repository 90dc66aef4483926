#!/bin/bash
# Creates the cluster, leaves an enrolment token for each node, and prints a sign-in link. Safe to run again.
set -euo pipefail
api=http://portal:5080/api/v1
authorization="Authorization: Bearer $(</bootstrap/token)"

post() { curl -fsS -m 120 -H "$authorization" -H 'Content-Type: application/json' --data-binary "$2" "$api$1"; }

curl -fs -m 120 -o /dev/null -H "$authorization" "$api/clusters/compose" || post /clusters @/compose/topology.json >/dev/null
for node in node1 node2 node3; do
  post /enrollment-tokens "{\"cluster\":\"compose\",\"node\":\"$node\",\"kind\":\"agent\",\"minutes\":60}" |
    sed -n 's/.*"secret" *: *"\([^"]*\)".*/\1/p' >"/bootstrap/$node.token"
done
# The link repeats the name in the request, which only the containers can resolve.
post /sign-in-links '{}' | sed 's|.*//portal:5080/\([^"]*\)".*|Sign in at http://127.0.0.1:5080/\1\n|'
