# A service does not answer twice in a row: an alert, and "recovered" once it does.
- name: shop-answers
  spec: {schedule: "@every 30s", timeout: 10s, http: {url: "https://shop.example.com/health"}}
- kind: policy
  name: shop
  spec: {when: failed, jobs: shop-answers, after: 2, channel: pager}
