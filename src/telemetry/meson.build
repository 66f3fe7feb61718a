lib_telemetry = static_library('telemetry',
  'anomalies.c', 'attribution.c', 'exporters.c', 'kept_out.c', 'profiler.c', 'unused_gpus.c', 'samples.c', 'scraper.c',
  include_directories: inc, dependencies: [base, core, wire, mirror, pending, dep_curl])
telemetry = declare_dependency(link_with: lib_telemetry, include_directories: inc,
  dependencies: [base, core, wire, mirror, pending, dep_curl])
