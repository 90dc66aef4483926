# shellcheck shell=bash
# The static checks. They run before any test, so that a run does not fail for one of them at its end.

check_format() {
  step "Checking the format"
  dotnet format whitespace --folder --verify-no-changes --include Agent/ Client/ Server/ Shared/ tests/ --exclude '**/obj/' '**/bin/'
}

# These checks need no build.
check_sources() {
  check_format
  step "Checking the scripts"
  shellcheck --external-sources --check-sourced portal build/compose/{*,stand-ins/postgres}.sh Server/Install/node.sh build/lab/*
  shellcheck --external-sources .ci/run build/{install-packages,peer-layer,fresh-machine} build/guides/{machine,first-boot,guest-init}
  shellcheck --external-sources --check-sourced build/databases/{run,recording} build/stock-kernel/{as,demo,director,agent-tests,precompile}
  shellcheck build/empty-demo build/demo/client build/guides/{arm64-init,numbered-setup} build/ansible/roles/*/files/*.sh
  shellcheck build/packaging/{check-processor,link,repository,install.sh,*/setup,agent/cloud/*,server/clusterportal-server}
  shellcheck build/guides/rocky-files/* build/faults/instruments/alert build/uml/start
  check_lab_types
  check_fault_table
  check_collection
  check_workflows
}

check_migrations() {
  step "Checking the migrations"
  dotnet ef migrations has-pending-model-changes --project Server --configuration Release --no-build
}

# The lab's other Python files are older than this check.
check_lab_types() {
  MYPYPATH=build/guides mypy --check-untyped-defs --ignore-missing-imports --follow-imports=silent --cache-dir=/dev/null \
    build/guides/{arm64,fence_machines,kinds,kubernetes,numbered,qemu,rocky}.py build/ledger/{draws,mistakes,servers}.py
  MYPYPATH=build/guides:build mypy --disallow-untyped-defs --ignore-missing-imports --follow-imports=silent --cache-dir=/dev/null \
    --scripts-are-modules build/faults/{run,manual,beside-patroni,*.py} build/faults/instruments/{client,crowd,inbox,shop}
}

check_fault_table() {
  PYTHONPATH=build/faults:build/guides:build /usr/bin/python3 -B -m unittest --quiet test_judge
  build/faults/manual | diff docs/faults.md - || fail "docs/faults.md is stale. Run: build/faults/manual > docs/faults.md"
}

# Debian has no actionlint.
check_workflows() {
  local prefix=${XDG_CACHE_HOME:-$HOME/.cache}/clusterportal/actionlint
  have micromamba || { say "Without micromamba, the workflows in .github are not checked."; return; }
  [ -x "$prefix/bin/actionlint" ] || twice timeout 300 micromamba create -y -q -p "$prefix" -c conda-forge --no-deps actionlint=1.7.12
  "$prefix/bin/actionlint" .github/workflows/*.yml
}
