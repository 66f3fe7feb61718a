foreach name : ['arena', 'clock', 'encoding', 'error', 'hash', 'hours', 'log', 'map', 'meter', 'metrics', 'names', 'news',
                'oom', 'patrol', 'shell', 'sort', 'str', 'units']
  test('unit/base/' + name,
    executable('test_base' + '_' + name, 'test_' + name + '.c',
      include_directories: test_inc, dependencies: [base, dep_cmocka]),
    suite: 'unit')
endforeach
