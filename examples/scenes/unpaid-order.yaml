# An order is cancelled after thirty minutes, unless it is paid. The shop sets a timer with each order, and cancels it with the payment:
#
#   rota timer set cancel-order 4711 --in 30m
#   rota timer cancel cancel-order 4711
- {kind: pool, name: shop, spec: {limit: 50, rate: 200/s}}
- name: cancel-order
  spec:
    timers: {keep: 7d}
    pool: shop
    timeout: 10s
    retries: {limit: 5, backoff: 10s}
    node_loss: retry(3)
    http: {method: POST, url: "https://shop.example.com/orders/{{timer}}/cancel"}
# Stripe tells of payments at /hooks/default/payment, and the shop gets each event until it has taken it, for about three days.
# First store the signing secret: rota secret set stripe-hook
- name: payment
  spec:
    hook: {verify: stripe, secret: stripe-hook, only: {/type: checkout.session.completed}}
    timers: {keep: 7d}
    retries: {limit: 100, backoff: 10s, backoff_limit: 1h}
    node_loss: retry(3)
    http: {method: POST, url: "https://shop.example.com/payments"}
