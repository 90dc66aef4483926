# shellcheck shell=bash
# Seeded faults while a client writes numbered rows through the VIP. Each fault adds a line to the file "results": its name, the longest
# time in ms without an acknowledged write ("none": service did not return), and the number of acknowledged rows that it lost.

fault_kinds=(power-primary standby-primary crash-primary isolate-primary hang-primary power-secondary crash-secondary power-all)
[ "$server" = mariadb ] || fault_kinds+=(move) # only a secondary with a score can be a target

write_rows() {
  local n
  for ((n = 1; n <= 1000000; n++)); do
    if "${server}_write" $n; then echo "$n $((${EPOCHREALTIME/./} / 1000))" >>"$lab/acknowledged"; fi
    sleep 0.1
  done
}

# The first is asked again after the second, so that a quick switchover does not count.
watch_primaries() {
  local node first
  while sleep 1; do
    first=''
    for node in "${copies[@]}"; do
      "${server}_is_writable" "$node" 2>/dev/null || continue
      if [ -n "$first" ] && "${server}_is_writable" "$first"; then echo "$(date +%T) $first $node" >>"$lab/two-primaries"; fi
      first=$node
    done
  done
}

count_acknowledged() { wc -l <"$lab/acknowledged"; }
has_acknowledged() { [ "$(count_acknowledged)" -ge "$1" ]; }
has_row() { "${server}_rows" "192.0.2.1${1#db}" | grep -x "$2" >/dev/null; } # node, number
last_row() { tail -n 1 "$lab/acknowledged" | cut -d ' ' -f 1; }
read_rows() { "${server}_rows" "$vip" >"$lab/rows"; }

owner() {
  local node
  for node in "${copies[@]}"; do
    if is_on "$node" && [[ $(on "$node" ip -brief address show eth0) == *"$vip/"* ]]; then echo "$node" && return; fi
  done
}

owns() { [ "$(owner)" = "$1" ]; }
has_left() { ! owns "$1"; }

# Until every copy replicates, and then for so many writes that each monitor has seen it.
settle() {
  local node
  wait_for 240 has_acknowledged $(($(count_acknowledged) + 1)) || return 1
  for node in "${copies[@]}"; do wait_for 180 has_row "$node" "$(last_row)" || return 1; done
  wait_for 60 "${server}_is_redundant" && wait_for 120 has_acknowledged $(($(count_acknowledged) + 40))
}

# As an administrator would: a node that is off or does not replicate gets a new copy of the data. A secondary that has only
# lost power must do without one.
repair() { # the fault's node, the fault
  local node
  ! is_on "$1" || manage online "$1" || true
  for node in "${copies[@]}"; do
    if is_on "$node" && wait_for 15 has_row "$node" "$(last_row)"; then continue; fi
    power_off "$node"
    wait_for 120 has_acknowledged $(($(count_acknowledged) + 40)) # a fencing that is under way would switch it off again
    power_on "$node"
    [ "$2" = power-secondary ] || "${server}_rebuild" "$node" "$vip" >>"$lab/commands.log" 2>&1
    manage start "$node"
  done
  manage cleanup "$(owner)"
}

power_cycle_all() {
  local node
  machines off all
  for node in "${nodes[@]}"; do power_on "$node"; done
  for node in "${nodes[@]}"; do manage start "$node"; done
}

cause() { # fault, node
  case $1 in
    power-all) power_cycle_all ;;
    power-*) power_off "$2" ;;
    crash-*) on "$2" pkill -KILL -x "$process" ;;
    isolate-*) isolate "$2" ;;
    hang-*) manage hang "$2" && wait_for 60 has_left "$2" ;;
    standby-*) manage standby "$2" && wait_for 60 has_left "$2" ;;
    move)
      manage move "$2"
      wait_for 60 owns "$2" || give_up "The primary does not move to $2."
      ;;
  esac
}

inject_fault() { # fault, a number that picks the secondary
  local node before gap lost
  node=$(owner) before=$(count_acknowledged)
  [[ $1 == *-primary ]] || node=${copies[(${node#db} + $2 % (${#copies[@]} - 1)) % ${#copies[@]}]}
  echo "$(date +%T.%3N) $1 $node" >>"$lab/commands.log"
  cause "$1" "$node" || true
  if ! { wait_for 150 has_acknowledged $(($(count_acknowledged) + 20)) && wait_for 30 read_rows; }; then
    echo "$1 none 0" >>"$lab/results"
    give_up "Service does not return after $1 on $node."
  fi
  gap=$(tail -n "+$before" "$lab/acknowledged" | awk 'NR > 1 && $2 - last > gap { gap = $2 - last } { last = $2 } END { print gap }')
  cut -d ' ' -f 1 "$lab/acknowledged" >"$lab/expected"
  wait_for 30 read_rows
  lost=$(grep -cvxFf "$lab/rows" "$lab/expected" || true)
  echo "$1 $gap $((lost - lost_before))" >>"$lab/results"
  lost_before=$lost
  [ "$1" != move ] || { wait_for 60 has_acknowledged $(($(count_acknowledged) + 40)) && manage release "$node"; }
  [[ $1 != hang-* ]] || power_off "$node"
  repair "$node" "$1"
  settle || give_up "The copies do not replicate again after $1 on $node."
}

give_up() {
  local node
  for node in "${copies[@]}"; do ! is_on "$node" || manage status "$node" || true; done
  fail "$1"
}

# Each round has every kind of fault once, in an order that the seed gives.
inject_faults() {
  local i pick round=() lost_before=0
  touch "$lab"/{acknowledged,results,two-primaries}
  "${server}_create" >>"$lab/commands.log" 2>&1
  manage create
  write_rows &
  [ "$target" = galera ] || watch_primaries &
  settle || give_up "The cluster does not start."
  RANDOM=$seed
  for ((i = 0; i < faults; i++)); do
    [ ${#round[@]} -gt 0 ] || round=("${fault_kinds[@]}")
    pick=$((RANDOM % ${#round[@]}))
    inject_fault "${round[pick]}" "$RANDOM"
    round=("${round[@]:0:pick}" "${round[@]:pick+1}")
  done
  manage status db1
}
