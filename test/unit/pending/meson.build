foreach name : ['backfill', 'gate', 'limiter', 'plan', 'refusals']
  test('unit/pending/' + name,
    executable('test_pending' + '_' + name, 'test_' + name + '.c',
      include_directories: test_inc, link_with: state_fixture, dependencies: [app, dep_cmocka]),
    suite: 'unit')
endforeach
