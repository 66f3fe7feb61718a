lib_pending = static_library('pending',
  'limiter.c',
  'list.c',
  include_directories: inc, dependencies: [base, core, mirror])
pending = declare_dependency(link_with: lib_pending, include_directories: inc,
  dependencies: [base, core, mirror])
