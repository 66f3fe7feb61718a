foreach name : ['backoff', 'config', 'explanation', 'holds', 'preempt', 'recall', 'reclaim', 'reviews',
  'reclaim_fit', 'reclaim_groups', 'reclaim_shares', 'reclaim_timing', 'publisher', 'service', 'waiting']
  test('unit/app/' + name,
    executable('test_app' + '_' + name, 'test_' + name + '.c',
      include_directories: [test_inc, include_directories('../../../src/app')],
      link_with: state_fixture, dependencies: [app, dep_cmocka]),
    # Filling the table of holds takes minutes of CPU time under TSan.
    suite: 'unit', timeout: name == 'holds' ? 90 : 30)
endforeach
test('unit/app/memberships',
  executable('test_app_memberships', 'test_memberships.c',
    include_directories: [test_inc, include_directories('../../../src/app')],
    link_with: state_fixture, dependencies: [app, dep_cmocka],
    link_args: '-Wl,--wrap=shk_clock_boot_ms,--wrap=shk_feed_send,--wrap=shk_service_edition,--wrap=shk_service_edition_done'),
  suite: 'unit')
