# The edge alone, on a service that the tests steer.
http_alone = declare_dependency(link_with: lib_http, include_directories: inc,
  dependencies: [dryrun, advice, wire, core, base, dep_mhd, dep_gnutls, dep_threads])
lib_stub = static_library('http_stub_service', 'stub_service.c', include_directories: inc,
  dependencies: [wire, core, base, dep_threads])

test('unit/http/rights',
  executable('test_http_rights', 'test_rights.c', include_directories: include_directories('../../../src/http'),
    link_with: lib_http, dependencies: [http_alone, town]),
  suite: 'unit')

foreach name : ['client', 'conditions', 'events', 'guard', 'limits', 'openapi', 'reply', 'router', 'server',
  'sessions', 'tokens']
  test('unit/http/' + name,
    executable('test_http_' + name, 'test_' + name + '.c',
      include_directories: [test_inc, include_directories('../../../src/http')],
      link_with: [lib_http, lib_stub], dependencies: [http_alone, dep_cmocka]),
    suite: 'unit')
endforeach
