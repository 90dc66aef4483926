---
- name: Run the portal's command for this node
  block:
    - name: Create the node's command
      ansible.builtin.shell: |
        set -e
        folder=$(mktemp -d)
        trap 'rm -rf "$folder"' EXIT
        {{ clusterportal_cli }} create node-command {{ clusterportal_node_name | quote }} --secret-file "$folder/command" >/dev/null
        cat "$folder/command"
      delegate_to: "{{ clusterportal_cli_host }}"
      register: clusterportal_command
      changed_when: true
      no_log: true

    - name: Enrol and start the agent
      ansible.builtin.command:
        cmd: sh
        stdin: "{{ clusterportal_command.stdout }}"
      changed_when: true
      no_log: true
  rescue:
    # no_log hides the cause too. Neither program writes the token to standard error.
    - name: Report why the enrolment failed
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.stderr | default(ansible_failed_result.msg, true) }}"
