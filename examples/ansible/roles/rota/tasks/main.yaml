- name: Install the packages
  ansible.builtin.apt:
    deb: "{{ item }}"
  loop: "{{ rota_packages }}"

- name: Get an invitation
  when: rota_role != 'first' and not rota_join_token
  delegate_to: "{{ rota_inviting_host or inventory_hostname }}"
  ansible.builtin.command: rota cluster invite --role {{ rota_role }}
  register: rota_invitation
  changed_when: false
  no_log: true

# The secret goes through standard input, where other users of the host cannot see it.
- name: Create or join the cluster
  vars:
    rota_commands:
      first: [rota-master, init, --isolate-tenants, --store-file, /dev/stdin]
      master: [rota-master, join, "-", --wait, 2m]
      node: [rota-node, join, "-", --wait, 2m]
  ansible.builtin.command:
    argv: "{{ rota_commands[rota_role] + ['--config-folder', rota_config_folder] + rota_options }}"
    stdin: "{{ rota_store if rota_role == 'first' else rota_invitation.stdout | default(rota_join_token) }}"
  register: rota_result
  changed_when: "'nothing has changed' not in rota_result.stdout"
  failed_when: false
  no_log: true

# no_log would hide the error too.
- name: Check the result
  when: not ansible_check_mode and rota_result.rc != 0
  ansible.builtin.fail:
    msg: "{{ rota_result.stderr or rota_result.msg }}"

- name: Show the sign-in link and the recovery file
  when: rota_role == 'first' and rota_result is changed
  ansible.builtin.debug:
    var: rota_result.stdout_lines

- name: Give each tenant its user and folder of secrets
  ansible.builtin.command:
    argv: [rota-node, tenant, add, "{{ item }}", --config, "{{ rota_config_folder }}/node.conf"]
  loop: "{{ rota_tenants }}"
  register: rota_tenant
  changed_when: "'nothing has changed' not in rota_tenant.stdout"

- name: Write the node's settings
  ansible.builtin.lineinfile:
    path: "{{ rota_config_folder }}/node.conf"
    regexp: "^#?{{ item.key | regex_escape }} *="
    line: "{{ item.key }} = {{ item.value }}"
  loop: "{{ rota_node_settings | dict2items }}"
  notify: Restart the node
