# Who only builds needs no test library; test/run.sh installs it and would miss the suites.
dep_cmocka = dependency('cmocka', required: false)
test_inc = include_directories('lib')
mig_sim = declare_dependency(include_directories: test_inc, dependencies: [advice, wire, dep_m],
  link_with: static_library('mig_sim', 'lib/mig_sim.c', dependencies: [advice, wire], build_by_default: false))
queue_sim = declare_dependency(include_directories: test_inc, dependencies: [pending, state],
  link_with: static_library('queue_sim', 'lib/queue_sim.c', 'lib/queue_sim_scheduler.c',
    dependencies: [pending, state], build_by_default: false))
suites = ['scenario', 'sim', 'model', 'api', 'crash', 'cel', 'fuzz', 'bench', 'lint']

if not dep_cmocka.found()
  warning('cmocka is missing (libcmocka-dev): unit and property tests are not built')
elif get_option('tests')
  suites = ['prop'] + suites
  foreach module : ['base', 'core', 'advice', 'wire', 'ledger', 'kube', 'state', 'mirror', 'pending', 'dryrun', 'telemetry', 'app', 'http']
    subdir('unit' / module)
  endforeach
endif

# A suite is a folder with a meson.build; test/run.sh finds them by what they register.
fs = import('fs')
foreach suite : suites
  if get_option('tests') or suite == 'fuzz'
    if fs.exists(suite / 'meson.build')
      subdir(suite)
    endif
  endif
endforeach
