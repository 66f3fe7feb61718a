foreach name : ['history', 'index', 'kept', 'subtenants', 'object', 'pod_groups', 'world']
  test('unit/mirror/' + name,
    executable('test_mirror' + '_' + name, 'test_' + name + '.c',
      include_directories: test_inc, link_with: state_fixture, dependencies: [app, dep_cmocka]),
    suite: 'unit')
endforeach
