- name: Restart the node
  when: rota_uses_systemd
  ansible.builtin.systemd:
    name: rota-node
    state: restarted
