# shellcheck shell=bash
# The man page and the shell completion of a program, made from the --help of each of its commands.

# Every other heading of a help page lists commands.
not_commands='Description|Usage|Arguments|Additional Arguments|Options|Examples'

# Prints the help of a command and of all commands below it, each after a line "@ COMMAND".
collect_help() { # program line (one word for each argument), "--", command...
  local run=() all=() text sub
  while [ "$1" != -- ]; do run+=("$1"); shift; done
  shift
  [ $# -gt 0 ] || all=(--all)
  text=$("${run[@]}" "$@" --help "${all[@]}" </dev/null) || fail "\"${run[*]} $* --help\" failed."
  [ "$text" != "${parent_help:-}" ] || return 0 # the command has no help of its own
  printf '@ %s\n%s\n' "$*" "$text"
  while read -r sub; do
    parent_help=$text collect_help "${run[@]}" -- "$@" "$sub"
  done < <(sed -En "/^($not_commands):/,/^\$/d; s/^  ([a-z][a-z0-9-]*).*/\1/p" <<<"$text")
}

man_page() { # name, section, summary; collected help on standard input
  printf '.TH %s %s "%s" "ClusterPortal %s"\n.ad l\n.SH NAME\n%s \\- %s\n' \
    "${1^^}" "$2" "$(date -u -d "@$SOURCE_DATE_EPOCH" +%F)" "$version" "$1" "$3"
  sed 's/\\/\\e/g; s/-/\\-/g' | awk -v name="$1" '
    /^@ $/ { next }
    /^@ / { if (!below++) print ".SH COMMAND REFERENCE"; print ".SS " name substr($0, 2); next }
    /^[A-Z][A-Za-z ]*:$/ {
      section = substr($0, 1, length($0) - 1)
      if (!below) print ".SH " (section == "Usage" ? "SYNOPSIS" : toupper(section))
      else print ".PP"
      next
    }
    /^ *$/ || below && /^  .*\\-\\-help  / { next }
    section !~ /^(Description|Usage)$/ && match($0, /^  [^ ].*  /) {
      text = substr($0, 3); cut = index(text, "  "); term = substr(text, 1, cut - 1); text = substr(text, cut); sub(/^ +/, "", text)
      print ".TP\n\\fB" term "\\fR\n\\&" text
      next
    }
    { sub(/^ +/, ""); print "\\&" $0 (section ~ /^(Usage|Examples)$/ ? "\n.br" : "") }'
}

# A bash completion, which zsh can load with bashcompinit.
completion() { # name; collected help on standard input
  printf '_%s() {\n  local -A offers=(\n' "${1//-/_}"
  awk -v not_commands="^($not_commands):\$" '
    function flush() { if (seen++) printf "    [\"/%s\"]=\"%s\"\n", command, substr(words, 2); words = "" }
    /^@ / { flush(); command = substr($0, 3); gsub(/ /, "/", command); if (command != "") command = command "/"; next }
    /^[A-Z].*:$/ { section = $0; next }
    section !~ not_commands && /^  [a-z]/ { sub(/,$/, "", $1); words = words " " $1 }
    section == "Options:" && /^  -/ { for (i = 1; $i ~ /^-/; i++) { sub(/,$/, "", $i); if ($i ~ /^--/) words = words " " $i } }
    END { flush() }'
  cat <<'TEXT'
  )
  local command=/ word
  for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    [ -z "${offers[$command$word/]+known}" ] || command+=$word/
  done
  COMPREPLY=()
  for word in ${offers[$command]}; do
    # Options only after a dash, so that file names complete otherwise.
    [[ $word != "${COMP_WORDS[COMP_CWORD]}"* || $word == -* && -z ${COMP_WORDS[COMP_CWORD]} ]] || COMPREPLY+=("$word")
  done
}
TEXT
  say "complete -o default -F _${1//-/_} ${1/%-agent/-agent clusterportal}"
}
