# Kubeconfigs, credentials and single requests: what the CLI uses too, and must compile on macOS.
lib_kube_client = static_library('kube_client',
  'base64.c', 'config.c', 'credentials.c', 'identity.c', 'in_cluster.c', 'kubeconfig.c', 'object.c',
  'pem.c', 'plugin.c', 'sealed.c', 'server.c', 'transport.c',
  include_directories: inc, dependencies: [base, core, wire, dep_curl, dep_threads])
kube_client = declare_dependency(link_with: lib_kube_client, include_directories: inc,
  dependencies: [base, core, wire, dep_curl, dep_threads])
if not with_daemon
  subdir_done()
endif

lib_kube = static_library('kube',
  'absence.c', 'age.c', 'backoff.c', 'client_ca.c', 'exchange.c', 'facts.c', 'intake.c', 'judge.c', 'kube.c',
  'outcome.c', 'pace.c', 'query.c', 'queue.c', 'reading.c', 'reflector.c', 'request.c', 'streams.c',
  'election.c', 'latency.c', 'leader.c', 'lease.c', 'node.c',
  dependencies: kube_client)
kube = declare_dependency(link_with: lib_kube, dependencies: kube_client)
