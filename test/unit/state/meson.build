state_fixture = static_library('test_state_fixture', 'fixture.c', 'live.c',
  include_directories: test_inc, dependencies: [app, dep_cmocka])

foreach name : ['apply', 'backpressure', 'bind', 'borrowing', 'classes', 'edits', 'emulate', 'gap_tracker', 'growth', 'live_bind', 'live_devices',
  'dra_refusals', 'job_queue', 'live_facts',
  'live_faults', 'live_nodes', 'live_races', 'loop', 'nominations', 'queue', 'reconcile', 'space', 'spending',
  'trial', 'usage']
  test('unit/state/' + name,
    executable('test_state' + '_' + name, 'test_' + name + '.c',
      include_directories: test_inc, link_with: state_fixture, dependencies: [app, dep_cmocka]),
    suite: 'unit')
endforeach
