#!/bin/sh
# Logs root's CLI in to this host's portal at the given URL. The token never leaves the host.
set -eu
notes=$(mktemp)
trap 'rm -f "$notes"' EXIT
token=$(clusterportal-server admin-token ansible 2>"$notes") || { cat "$notes" >&2; exit 1; }
# A portal behind a proxy that terminates TLS has no fingerprint.
if fingerprint=$(grep -o 'sha256//[A-Za-z0-9+/=]*' "$notes"); then set -- "$1" --fingerprint "$fingerprint"; fi
printf %s "$token" | clusterportal login "$@" --token-file -
