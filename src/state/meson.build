lib_state = static_library('state',
  'apply.c', 'audit.c', 'bind.c', 'bindings.c', 'budgets.c', 'changes.c', 'conflicts.c', 'classes.c',
  'command.c', 'commands.c', 'conversation.c', 'devices.c', 'doors.c', 'emulate.c', 'facts.c', 'jobs.c', 'mig_offers.c',
  'live.c', 'loop.c', 'nodes.c', 'nominations.c', 'pods.c', 'policy.c', 'queue.c', 'raises.c',
  'reach.c', 'reassign.c', 'reconcile.c', 'release.c',
  'shared_claims.c', 'space.c', 'spending.c', 'start.c', 'state.c',
  'step.c', 'tick.c', 'trial.c', 'usage.c', 'warnings.c',
  'apply_files.c', 'endings.c', 'gaps.c', 'gap_tracker.c', 'usage_report.c', 'connector.c',
  'borrowing.c', 'cooldowns.c', 'deferrals.c', 'edit_limit.c', 'gpu_health.c', 'waste.c',
  'job_queue.c', 'owners.c', 'repartitions.c', 'resource_plan.c', 'reused_reasons.c',
  include_directories: inc, dependencies: [base, core, wire, ledger, kube, mirror, dep_threads])
state = declare_dependency(link_with: lib_state, include_directories: inc,
  dependencies: [base, core, wire, ledger, kube, mirror, dep_threads])
