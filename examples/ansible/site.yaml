# Creates a cluster on the host in the group rota_first, and joins the hosts in rota_nodes to it.
#   ansible-playbook -i INVENTORY site.yaml -e rota_store=postgres://rota:PASSWORD@db1/rota
- name: Create the cluster
  hosts: rota_first
  become: true
  gather_facts: false
  roles:
    - role: rota
      rota_role: first

- name: Join the nodes
  hosts: rota_nodes
  become: true
  gather_facts: false
  roles:
    - role: rota
      rota_inviting_host: "{{ groups.rota_first[0] }}"
