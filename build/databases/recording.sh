# shellcheck shell=bash
# Takes the recording agent through a start, a move, failures and power losses, and prints what it saw.

has_calls() { [ "$(grep -c "^$2 " "$lab/calls")" -ge "$1" ]; }

# The copies get each call at the same time, so those lines are sorted.
print_calls() { # title, how many copies get the last call, that call
  wait_for 120 has_calls "$2" "$3" || give_up "$1 does not end with $3."
  echo "== $1"
  awk '$1 != last { step++ } { last = $1; printf "%02d %s\n", step, $0 }' "$lab/calls" | sort
  : >"$lab/calls"
}

# The next monitor does it.
request() { # node, ask or score
  on "$1" touch "/run/recording.$2"
  wait_for 120 on "$1" test ! -e "/run/recording.$2" || give_up "No monitor runs on $1."
}

record_calls() {
  local node
  nsenter --net="/run/netns/$lab_name" socat -u UDP-RECV:7000 - >>"$lab/calls" &
  for node in "${nodes[@]}"; do machines copy "$node" "$here/recording" /usr/lib/ocf/resource.d/heartbeat; done
  manage create
  print_calls start 3 post-start
  request db1 score
  print_calls promotion 3 post-promote
  request db2 score
  request db3 score
  manage move db2
  print_calls move 3 post-promote
  request db2 ask
  on db2 cat /run/answers
  on db2 sh -c 'echo failed >/run/recording.role'
  print_calls 'failure of the primary' 3 post-promote
  on db3 rm /run/recording.role
  print_calls 'failure of a secondary' 3 post-start
  power_off db2
  print_calls 'power loss' 2 post-promote
  manage standby db1
  print_calls standby 1 post-promote
}
