# What the host becomes: first (the master that creates the cluster), master or node.
rota_role: node
# For the first host: the store's URL.
rota_store: ""
# For the other hosts: either a join token, or a host on which root can run `rota cluster invite`.
rota_join_token: ""
rota_inviting_host: ""

# Paths on the host or URLs of the packages from `make deb`, in the order in which to install them. Leave this empty if the image has them.
rota_packages: []
# Further options for init or join, such as [--tag, disk=ssd].
rota_options: []
# The tenants besides default whose jobs this host runs, such as [shop, bank].
rota_tenants: []
# Settings for node.conf, such as {slots: 16}.
rota_node_settings: {}
rota_config_folder: /etc/rota
# Whether systemd runs the node, and restarts it when a setting changes. Running tasks survive that.
rota_uses_systemd: true
