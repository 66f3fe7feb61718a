lib_advice = static_library('advice',
  'headline.c', 'job.c', 'quantity.c', 'unblock.c', 'unblock_changes.c', 'unblock_edit.c',
  'unblock_limits.c', 'unblock_placement.c', 'unblock_pools.c', 'unblock_rollout.c',
  'unblock_tenants.c', 'unblock_waits.c',
  'mig_config.c', 'repartition_groups.c', 'repartition_guarantee.c',
  'repartition_kept.c', 'repartition_nodes.c', 'repartition_plan.c', 'repartition_steps.c', 'sharing.c',
  include_directories: inc)
advice = declare_dependency(link_with: lib_advice, include_directories: inc, dependencies: [base, core])
