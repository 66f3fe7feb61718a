lib_app = static_library('app',
  'boot.c', 'check.c', 'client_ca.c', 'config.c', 'config_check.c', 'decisions.c', 'evicter.c',
  'explanation.c', 'explanation_free.c', 'explanation_list.c', 'explanation_queue.c', 'feed.c', 'gauges.c', 'inputs.c',
  'inquiry.c', 'notes.c', 'nudges.c', 'planner.c', 'preempt.c', 'recall.c',
  'reclaim.c', 'reclaimer.c', 'reclaims.c', 'reclaims_step.c', 'replay.c', 'reviews.c', 'schedulers.c', 'scoring.c', 'service.c',
  'service_commands.c', 'service_doors.c', 'service_read.c', 'service_sink.c',
  'subtenants.c', 'verbs.c', 'waiting.c',
  'waiting_holds.c', 'waiting_past.c',
  'edition.c', 'elector.c', 'free_gpus.c', 'queue_gauges.c', 'ledger_record.c',
  'call.c', 'health_review.c', 'idle_reclaim.c', 'monitor.c', 'service_telemetry.c',
  'ungater.c', 'repartitioner.c', 'repartitions.c',
  include_directories: inc, dependencies: [base, core, advice, wire, ledger, kube, mirror, pending, dryrun, state, telemetry, dep_threads])
app = declare_dependency(link_with: lib_app, include_directories: inc,
  dependencies: [base, core, advice, wire, ledger, kube, mirror, pending, dryrun, state, telemetry, dep_threads])
