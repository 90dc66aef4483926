#!/usr/bin/python
"""Applies a topology through the clusterportal command."""

import json
from typing import Any, Dict, Tuple

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = """
module: topology
short_description: Create or change a ClusterPortal cluster
description:
  - Runs C(clusterportal plan), and C(clusterportal apply) if the plan has changes.
  - The host needs the CLI, logged in as an admin. The role C(clusterportal.ha.portal) does that on the portal's host.
  - Check mode changes nothing, and fails where C(allow) would refuse the change. Diff mode shows the plan, with secrets masked.
author: the ClusterPortal authors
options:
  content:
    description: The topology, as YAML or JSON text. It is not logged.
    type: raw
    required: true
  allow:
    description:
      - The worst effect that is accepted. By default, restarts and moves.
      - C(none) and C(interruption) also refuse to undo edits that were made in other ways since this module last ran.
      - Drains, maintenance and a node's time out of service are kept, unless the topology sets those fields.
    type: str
    choices: [none, interruption, stop]
  trial:
    description: Roll a change out node by node, and roll it back if it causes a failure.
    type: bool
    default: false
  reason:
    description: Stored in the history and the audit log.
    type: str
    default: Ansible
  timeout:
    description: Seconds to wait for a staged rollout. It continues after that, and the task fails.
    type: int
    default: 900
"""

EXAMPLES = """
- name: Apply the topology
  clusterportal.ha.topology:
    content: "{{ lookup('ansible.builtin.template', 'cluster.yaml') }}"
    trial: true
"""

RETURN = """
plan:
  description: The output of C(clusterportal plan -o json).
  type: dict
  returned: if the topology is valid
rc:
  description: The exit code of the CLI.
  type: int
  returned: if the CLI fails
"""

REFUSED = 7


def run(module: AnsibleModule, *words: str) -> Tuple[int, str, str]:
    allow = ["--allow", module.params["allow"]] if module.params["allow"] else []
    command = [module.get_bin_path("clusterportal", required=True), *words, "--file", "-", *allow]
    # The CLI remembers what it last applied by the file's path, which for standard input depends on the directory.
    code, output, errors = module.run_command(command, data=module.params["content"], cwd="/", expand_user_and_vars=False)
    return code, output, errors.strip()


def apply(module: AnsibleModule) -> Tuple[int, str, str]:
    trial = ["--trial"] if module.params["trial"] else []
    return run(module, "apply", "--reason=" + module.params["reason"], "--timeout", str(module.params["timeout"]), *trial)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "content": {"type": "raw", "required": True, "no_log": True},
            "allow": {"type": "str", "choices": ["none", "interruption", "stop"]},
            "trial": {"type": "bool", "default": False},
            "reason": {"type": "str", "default": "Ansible"},
            "timeout": {"type": "int", "default": 900},
        },
        supports_check_mode=True,
    )
    # Ansible would mask each value of a mapping wherever it occurs in the plan, even "1".
    if not isinstance(module.params["content"], str) or not module.params["content"].strip():
        module.fail_json(msg="content must be the text of a topology. Pass a mapping through the filter to_json.")

    code, output, errors = run(module, "plan", "--output", "json")
    result: Dict[str, Any] = {"plan": json.loads(output)} if output else {}
    changed = code == 0 and bool(result["plan"]["changes"])
    if changed and not module.params["allow"]:
        # Without --allow, plan only shows a stop, and check mode runs no apply that would refuse it.
        stops = [impact["message"] for impact in result["plan"]["impacts"] if impact["effect"] in ("stop", "fence")]
        if stops:
            module.fail_json(msg=" ".join([*stops, "To accept that, set allow: stop."]), rc=REFUSED, **result)
    if changed and module._diff:
        code, output, errors = run(module, "plan")
        result["diff"] = {"prepared": output}
    if changed and code == 0:
        for line in errors.splitlines():
            module.warn(line)
        if not module.check_mode:
            code, _, errors = apply(module)
    if code != 0:
        module.fail_json(msg=errors, rc=code, **result)
    module.exit_json(changed=changed, **result)


if __name__ == "__main__":
    main()
