kube_test_inc = [test_inc, include_directories('../../../src/kube')]
kube_script = static_library('test_kube_script', 'script.c',
  include_directories: kube_test_inc, dependencies: [kube, dep_cmocka])

foreach name : ['absence', 'backoff', 'converge', 'credentials', 'election', 'kubeconfig', 'outcome',
              'reflector', 'request']
  test('unit/kube/' + name,
    executable('test_kube_' + name, 'test_' + name + '.c', link_with: kube_script,
      include_directories: kube_test_inc, dependencies: [kube, dep_cmocka]),
    suite: 'unit')
endforeach

# The client as a whole, against a scripted server and with a reflector that the tests steer.
kube_fixture = static_library('test_kube_fixture', 'fixture.c', 'server.c',
  include_directories: kube_test_inc, dependencies: [kube, dep_gnutls, dep_threads, dep_cmocka])

foreach name : ['client_ca', 'send', 'streams', 'tls']
  test('unit/kube/' + name,
    executable('test_kube_' + name, 'test_' + name + '.c',
      include_directories: kube_test_inc, link_with: kube_fixture,
      dependencies: [kube, dep_gnutls, dep_threads, dep_cmocka]),
    suite: 'unit', timeout: 120)
endforeach

test('unit/kube/sealed',
  executable('test_kube_sealed', 'test_sealed.c', '../../../src/kube/sealed.c', c_args: '-DSHK_NO_MEMFD',
    include_directories: kube_test_inc, dependencies: [base, dep_cmocka]),
  suite: 'unit')
