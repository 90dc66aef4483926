# shellcheck shell=bash
# Builds and checks the Ansible collection of build/ansible.

# Runs a command in a copy that has the product's version and the path that Ansible expects.
in_collection() (
  top=$(mktemp -d)
  trap 'rm -rf "$top"' EXIT
  mkdir -p "$top/ansible_collections/clusterportal"
  cp -r "$root/build/ansible" "$top/ansible_collections/clusterportal/ha"
  cd "$top/ansible_collections/clusterportal/ha" || exit
  say "version: $(product_version)" >>galaxy.yml
  cp "$root/CHANGELOG.md" .
  # Ansible needs UTF-8, and refuses streams that do not block.
  LC_ALL=C.UTF-8 ANSIBLE_COLLECTIONS_PATH=$top XDG_CACHE_HOME=$top/cache "$@" </dev/null 2>&1 | cat
)

package_collection() {
  install_packages "ansible-core|builds the Ansible collection|have ansible-galaxy"
  in_collection ansible-galaxy collection build --force --output-path "$packages"
}

check_collection() {
  in_collection ansible-lint --offline --strict --nocolor
  in_collection mypy --strict --ignore-missing-imports plugins/modules
}
