schemas_c = custom_target('schemas.c',
  input: ['schemas.py', 'schemas.json'], output: 'schemas.c',
  command: [python, '@INPUT0@', '@INPUT1@', '@OUTPUT@'])
page_c = custom_target('page_files.c',
  input: ['page.py', page_files], output: 'page_files.c',
  command: [python, '@INPUT0@', '@OUTPUT@', page_files])
# The library itself isn't linked with app, so that tests can put a service of their own there.
lib_http = static_library('http',
  'admin_accounts.c', 'admin_decisions.c', 'admin_documents.c', 'admin_emulate.c',
  'admin_events.c', 'admin_ledger.c', 'admin_nodes.c', 'admin_objects.c', 'admin_pods.c',
  'admin_tenants.c', 'admin_whoami.c', 'admit.c', 'callers.c', 'certs.c', 'client.c',
  'conditions.c', 'conns.c', 'dry_runs.c', 'edge.c', 'events.c', 'exchange.c',
  'extender_api.c', 'followers.c', 'guard.c', 'head.c', 'health.c', 'limits.c', 'openapi.c', 'page.c',
  'paging.c', 'permits.c', 'problem.c', 'recent.c', 'respond.c', 'operations.c', 'parameters.c',
  'rights.c', 'router.c', 'routes.c',
  'server.c', 'sessions.c', 'sight.c', 'signing_in.c', 'spares.c', 'tls.c',
  'tokens.c', 'unread.c', 'waiting.c', schemas_c, page_c,
  'admin_repartitions.c', 'admin_workloads.c',
  include_directories: inc, dependencies: [wire, core, base, dep_mhd, dep_gnutls, dep_threads])
http = declare_dependency(link_with: lib_http, include_directories: inc,
  dependencies: [app, wire, core, base, dep_mhd, dep_gnutls, dep_threads])
