#!/usr/bin/python
"""Applies a topology through the clusterportal-agent command."""

import os
import re
from typing import List

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = """
module: standalone_topology
short_description: Create or change a ClusterPortal cluster that has no portal
description:
  - Runs C(clusterportal-agent init) or C(apply) on one member. The role C(clusterportal.ha.standalone) also joins the others.
  - Check mode validates and plans, whatever C(allow) says. Diff mode shows the plan.
author: the ClusterPortal authors
options:
  content:
    description: The topology, as YAML or JSON text. It is not logged.
    type: raw
    required: true
  create:
    description: Create a new cluster. That fails on a host that has one.
    type: bool
    default: false
  node:
    description: This host's node in a new cluster. By default the agent finds it by its addresses or host name.
    type: str
  allow:
    description: The worst effect that is accepted. By default, restarts and moves.
    type: str
    choices: [none, interruption, stop]
  without:
    description: Nodes that need not answer.
    type: list
    elements: str
    default: []
"""

EXAMPLES = """
- name: Apply the topology
  clusterportal.ha.standalone_topology:
    content: "{{ lookup('ansible.builtin.template', 'cluster.yaml') }}"
  run_once: true
"""

RETURN = """
stdout:
  description: The agent's plan and result.
  type: str
  returned: if the agent has run
"""

# A dry run, a real one, and either with an agent of 0.7.0.
UNCHANGED = re.compile(r"^(No changes|Cluster \S+ unchanged|Unchanged): ", re.MULTILINE)


def arguments(module: AnsibleModule) -> List[str]:
    if module.params["create"]:
        # With another state directory, init validates and starts nothing. Ansible deletes its directory afterwards.
        elsewhere = ["--state-dir", os.path.join(module.tmpdir, "state")] if module.check_mode else []
        return ["init", *elsewhere, *(["--node", module.params["node"]] if module.params["node"] else [])]
    allow = ["--allow", module.params["allow"]] if module.params["allow"] else []
    return ["apply", *allow, *("--without=" + node for node in module.params["without"]), *(["--dry-run"] if module.check_mode else [])]


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "content": {"type": "raw", "required": True, "no_log": True},
            "create": {"type": "bool", "default": False},
            "node": {"type": "str"},
            "allow": {"type": "str", "choices": ["none", "interruption", "stop"]},
            "without": {"type": "list", "elements": "str", "default": []},
        },
        supports_check_mode=True,
    )
    if not isinstance(module.params["content"], str) or not module.params["content"].strip():
        module.fail_json(msg="content must be the text of a topology. Pass a mapping through the filter to_json.")

    command = [module.get_bin_path("clusterportal-agent", required=True), *arguments(module), "--file", "-"]
    code, output, errors = module.run_command(command, data=module.params["content"], expand_user_and_vars=False)
    if code != 0:
        module.fail_json(msg=errors.strip(), rc=code, stdout=output)
    if UNCHANGED.search(output):
        module.exit_json(changed=False, stdout=output)
    for line in [*output.splitlines(), *errors.splitlines()]:
        if "warning: " in line:
            module.warn(line.partition("warning: ")[2])
    module.exit_json(changed=True, stdout=output, diff={"prepared": "A new cluster.\n" if module.params["create"] else output})


if __name__ == "__main__":
    main()
