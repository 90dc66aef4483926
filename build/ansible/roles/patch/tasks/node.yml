---
- name: Begin with a healthy cluster
  ansible.builtin.import_role:
    name: clusterportal.ha.common
    tasks_from: healthy

- name: Find out what the host is to the cluster
  ansible.builtin.import_tasks: survey.yml

- name: Silence the node
  ansible.builtin.import_tasks: silence.yml
  vars:
    clusterportal_minutes: "{{ clusterportal_silence_minutes }}"

- name: Move the service away
  delegate_to: "{{ clusterportal_cli_host }}"
  block:
    - name: Take the node out of service
      ansible.builtin.import_tasks: leave.yml
  rescue:
    - name: Return the node to service
      ansible.builtin.import_tasks: return.yml
      when: not ansible_check_mode

    - name: Let the silence run out after the return
      ansible.builtin.import_tasks: silence.yml
      vars:
        clusterportal_minutes: 1

    - name: Stop, because the service did not move
      ansible.builtin.fail:
        msg: The service did not move off {{ clusterportal_node_name }}, which is not patched. The failed task above says why.

- name: Patch the node
  ansible.builtin.include_tasks: "{{ clusterportal_patch_tasks }}"

- name: Reboot
  ansible.builtin.reboot:
    reboot_timeout: "{{ clusterportal_timeout }}"

- name: Bring the service back
  delegate_to: "{{ clusterportal_cli_host }}"
  when: not ansible_check_mode
  block:
    - name: Wait until the node has rejoined
      ansible.builtin.command: "{{ clusterportal_cli }} get nodes --output json"
      register: clusterportal_now
      until: >-
        clusterportal_now.rc == 0 and clusterportal_node_name in
        clusterportal_now.stdout | from_json | selectattr('state', 'in', ['online', 'standby', 'out-of-service']) | map(attribute='name')
      retries: "{{ clusterportal_retries }}"
      delay: 3
      changed_when: false
      when: clusterportal_own_node | length > 0

    - name: Return the node to service
      ansible.builtin.import_tasks: return.yml

    - name: End with a healthy cluster
      ansible.builtin.import_role:
        name: clusterportal.ha.common
        tasks_from: healthy

# The portal decides about the message for a failback some seconds after it.
- name: Let the silence run out
  ansible.builtin.import_tasks: silence.yml
  vars:
    clusterportal_minutes: 1
