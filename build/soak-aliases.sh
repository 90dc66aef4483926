# shellcheck shell=bash
# Released verbs of "soak" that are now a name for "test". The help does not list them.

soak_alias() { # verb, its arguments
  case $1 in
    tests) test_verb soak "${@:2}" ;;
    guides) test_guides "${@:2}" ;;
    guests) test_verb Machines "${2:-Tests}" ;;
    clients) test_verb Lab "ExistingClient${2:+&FullyQualifiedName~$2}" ;;
    rollouts) PORTAL_EXHAUSTIVE=1 test_verb Server KilledRolloutTests ;;
    mutants) PORTAL_EXHAUSTIVE=1 test_verb Agent.Core Faults.FaultTests ;;
    changes) PORTAL_RUNS=${2:-200} PORTAL_SEED=${3:-1} test_verb Server RealChangeSoak ;;
    truth) PORTAL_RUNS=${2:-100} PORTAL_SEED=${3:-1} test_verb Agent.Host TruthTests ;;
    keepalived) PORTAL_RUNS=${2:-8} PORTAL_SEED=${3:-1} test_verb Agent.Host KeepalivedBehaviourTests ;;
    *) soak_usage >&2; fail "There is no verb \"soak $1\"." ;;
  esac
}
