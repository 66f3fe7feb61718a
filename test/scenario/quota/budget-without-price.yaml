title: A cost budget refuses a model without a price, and a budget of hours does not
documents:
  - {kind: Tenant, name: alpha, namespaces: [alpha], budget: {cost: "50", period: week}}
  - {kind: Tenant, name: beta, namespaces: [beta], budget: {gpuHours: "50", period: week}}
  - {kind: Tenant, name: gamma, namespaces: [gamma], subtenants: {by: namespace, default: {budget: {cost: "50", period: week}}}}
nodes:
  - {is: t4, name: no-price}
  - {is: a100, name: priced}
steps:
  - {filter: {in: alpha, takes: {gpu: 1}}, expect: {no-price: QuotaCeiling, priced: fits}}
  - {filter: {in: beta, takes: {gpu: 1}}, expect: fits}
  - {filter: {in: gamma, takes: {gpu: 1}}, expect: {no-price: QuotaCeiling, priced: fits}}
