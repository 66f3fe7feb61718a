/* Scenes that fail because of a fault that is not fixed yet. README.md says how the list is used. */

{"probe-kept", "A pod within a general guarantee takes what a tenant keeps outside a node pool that excludes it",
  .seeds={208, 3013}, .kept={208, 3013}},
{"probe-kept", "A borrower takes kept GPUs before shikirid sees that their only node was uncordoned",
  .kept={2950}},
{"probe-lent", "A pod within a general guarantee takes the only GPUs that a lender can use",
  .seeds={775, 1504}, .kept={1504}},
{"probe-lent", "kube-scheduler's nomination of a borrower beside a stuck pod holds a lender's GPUs for good",
  .seeds={1616}, .kept={1616}},
{"false-split", "A group that has waited for queue.reserveAfter is split as soon as a MIG layout change closes a node",
  .seeds={1379}},
{"kept-guarantee", "The oracle expects a guarantee to be kept beyond its tenant's ceiling in another unit",
  .seeds={3267}},
