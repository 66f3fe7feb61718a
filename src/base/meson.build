lib_base = static_library('base',
  'arena.c', 'clock.c', 'encoding.c', 'error.c', 'failpoint.c', 'file.c', 'hash.c', 'hours.c', 'log.c',
  'map.c', 'meter.c', 'metrics.c', 'names.c', 'oom.c', 'regex.c', 'shell.c', 'sort.c', 'str.c',
  'units.c', 'uuid.c', 'version.c', 'watchdog.c', version_h,
  'bundle.c', 'subprocess.c',
  with_daemon ? ['news.c', 'patrol.c'] : [],
  include_directories: inc, dependencies: [dep_nettle, dep_pcre])
base = declare_dependency(link_with: lib_base, include_directories: inc, dependencies: [dep_nettle, dep_pcre])
