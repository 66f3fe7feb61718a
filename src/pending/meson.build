lib_pending = static_library('pending',
  'gate.c', 'gate_depth.c', 'gate_text.c', 'gate_trial.c', 'gate_waiters.c', 'jobs_ahead.c', 'least_charge.c',
  'backfill.c', 'budget.c', 'lenders.c', 'limiter.c', 'priorities.c', 'yields.c',
  'stuck_nominations.c', 'subtenant_shares.c', 'subtenants.c', 'topology.c', 'turn_nominations.c',
  'classes.c', 'entries.c', 'lapses.c', 'list.c', 'order.c', 'place.c', 'plan.c', 'progress.c', 'reserve.c', 'sites.c',
  'forecast.c', 'keepers.c', 'kept_quota.c', 'nominated.c', 'recheck.c', 'reclaim.c', 'refusals.c', 'repellers.c', 'turns.c', 'withhold.c',
  include_directories: inc, dependencies: [base, core, mirror])
pending = declare_dependency(link_with: lib_pending, include_directories: inc,
  dependencies: [base, core, mirror])
