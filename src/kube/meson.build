lib_kube = static_library('kube',
  'absence.c', 'age.c', 'backoff.c', 'base64.c', 'client_ca.c', 'config.c', 'credentials.c',
  'exchange.c', 'facts.c', 'identity.c', 'in_cluster.c', 'intake.c', 'judge.c', 'kube.c',
  'kubeconfig.c', 'object.c', 'outcome.c', 'pace.c', 'pem.c', 'plugin.c', 'query.c', 'queue.c', 'reading.c',
  'reflector.c', 'request.c', 'sealed.c', 'server.c', 'streams.c', 'transport.c',
  'election.c', 'latency.c', 'leader.c', 'lease.c', 'node.c',
  include_directories: inc, dependencies: [base, core, wire, dep_curl, dep_threads])
kube = declare_dependency(link_with: lib_kube, include_directories: inc,
  dependencies: [base, core, wire, dep_curl, dep_threads])
