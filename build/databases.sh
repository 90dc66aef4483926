# shellcheck shell=bash
# "soak databases": replicated databases under their own OCF agents. Those with a guide are set up by it, and build/ledger causes the
# faults. The others run under ClusterPortal and under Pacemaker, as build/databases/run sets them up.

soak_databases() { # agent or "all", faults, seed
  local agents=${1:-all} agent logs failed=0
  [[ $agents =~ ^(all|recording|pgsqlms|pgsql|redis|mariadb|galera)$ && ${2:-1} =~ ^[1-9][0-9]{0,2}$ && ${3:-1} =~ ^[0-9]{1,9}$ ]] ||
    fail "usage: ./portal soak databases [all|recording|pgsqlms|pgsql|redis|mariadb|galera [FAULTS [SEED]]]"
  [ "$agents" != all ] || agents='recording pgsqlms pgsql redis mariadb galera'
  is_root || fail "The database lab needs root."
  logs=$(mktemp -d)
  chmod 755 "$logs"
  for agent in $agents; do
    step "$agent"
    case $agent in
      pgsqlms)
        soak_ledger postgresql "${2:-50}" "${3:-1}" guides/postgresql.md --until 'Add a third copy'
        soak_ledger postgresql "${2:-20}" "${3:-1}" postgresql-three-copies.md
        ;;
      redis) soak_ledger redis "${2:-20}" "${3:-1}" guides/redis.md ;;
      *)
        install_for_databases
        if [ -z "${CLUSTERPORTAL_AGENT:-}" ]; then check_sdk && publish_agent; fi
        compare_managers "$logs/$agent" "$agent" "${2:-$([ "$agent" = pgsql ] && say 30 || say 10)}" "${3:-1}" || failed=1
        ;;
    esac
  done
  [ $failed = 0 ] || fail "The comparison has failed. The logs are in $logs."
  rm -rf "$logs"
}

soak_ledger() { # database, draws, seed, guide, its options
  test_guides "${@:4}" --lab "$1"
  "$root/build/ledger/run" "$1" "${@:1:3}" </dev/null || fail "The lab still runs. To remove it: build/guide down $1"
  "$root/build/guide" down "$1"
}

# "soak postgresql": its guide with an old and the newest version, in both layouts of the settings.
soak_postgresql() { # options of "build/guide run"
  local versions=(13 18) folder version layout
  is_root || fail "The guides' lab needs root."
  have micromamba || fail "This needs micromamba, which installs PostgreSQL from conda-forge."
  install_for_guides
  [[ " $* " == *" --packages "* ]] || (package --arch "$host_arch")
  folder=$(mktemp -d)
  for version in "${versions[@]}"; do install_postgresql "$version" "$folder/extra/$version"; done
  # Installing Debian's packages takes longest, so all variants start from one copy of the disks.
  follow_variant "$folder" "${versions[0]}" debian --until 'Install this version' --extra "$folder/extra" "$@"
  copy_variant_disks save "$folder"
  for layout in data-directory debian; do
    for version in "${versions[@]}"; do
      step "PostgreSQL $version, layout $layout"
      copy_variant_disks restore "$folder"
      follow_variant "$folder" "$version" "$layout" --from 'Install this version'
    done
  done
  "$root/build/guide" down variants
  rm -rf "$folder"
}

install_postgresql() { # version, folder
  micromamba create -y -q -p "$2" --relocate-prefix "/opt/lab/extra/$1" --always-copy -c conda-forge "postgresql=$1" patchelf </dev/null
  # pgsqlms runs psql with another effective user, and the loader then ignores conda's relative path to the libraries.
  "$2/bin/patchelf" --force-rpath --set-rpath "/opt/lab/extra/$1/lib" "$2/bin/psql"
}

follow_variant() { # folder, version, layout, options of "build/guide run"
  "$root/build/guides/postgresql-variant" "$2" "$3" >"$1/guide.md"
  "$root/build/guide" run "$1/guide.md" --lab variants "${@:4}" </dev/null ||
    fail "The lab still runs. To remove it: build/guide down variants; rm -r $1"
}

copy_variant_disks() { # save or restore, folder
  local hosts=(db1 db2 db3 client) host
  # Without a cable, no node can fence another, which would switch it on again.
  for host in "${hosts[@]}"; do "$root/build/guide" unplug variants "$host"; done
  for host in "${hosts[@]}"; do
    "$root/build/guide" sh variants "$host" sync -f /
    "$root/build/guide" off variants "$host"
    "$root/build/guide" "$1" variants "$host" "$2/$host.disk"
    "$root/build/guide" on variants "$host"
  done
}

install_for_databases() {
  install_for_machines
  install_packages "mariadb-client-core|a database's client|have mariadb" "socat|collects the recorded calls|have socat" \
    "postgresql-client-15|a database's client|test -x /usr/lib/postgresql/15/bin/psql"
}

# Both run at once, so they meet the same load.
compare_managers() { # start of the folders' names, agent, faults, seed
  local ours=0 theirs=0
  "$root/build/databases/run" "$1-pacemaker" pacemaker "${@:2}" >"$1-pacemaker.txt" </dev/null &
  "$root/build/databases/run" "$1-clusterportal" clusterportal "${@:2}" >"$1-clusterportal.txt" </dev/null || ours=$?
  wait $! || theirs=$?
  if [ "$2" = recording ]; then
    diff "$1"-{pacemaker,clusterportal}.txt && [ $((ours + theirs)) = 0 ] && say "All $(wc -l <"$1-pacemaker.txt") lines are equal."
    return
  fi
  print_downtimes "$1"-{clusterportal,pacemaker}/results
  if [ -s "$1-clusterportal/two-primaries" ]; then say "Two primaries were writable." && return 1; fi
  [ $ours = 0 ] && ! grep -qv ' 0$' "$1-clusterportal/results"
}

# The means count only the faults after which service returned under both.
print_downtimes() { # our results, Pacemaker's
  paste -d ' ' "$1" "$2" | awk '
    NF == 6 && $2 != "none" && $5 != "none" { add($1); add("all") }
    function add(f) { n[f]++; ours[f] += $2; theirs[f] += $5 }
    END { for (f in n) printf "%-16s %2d faults: %5.1f s, Pacemaker %5.1f s, ratio %.2f\n", f, n[f], ours[f] / n[f] / 1000,
      theirs[f] / n[f] / 1000, ours[f] / theirs[f] }' | sort
  awk '{ lost += $3; out += $2 == "none" } END { print "ClusterPortal:", NR, "faults,", out, "without service,", lost, "rows lost" }' "$1"
  awk '{ lost += $3; out += $2 == "none" } END { print "Pacemaker:", NR, "faults,", out, "without service,", lost, "rows lost" }' "$2"
}
