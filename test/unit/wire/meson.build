wire_test_args = ['-DTEST_DATA="' + meson.project_source_root() / 'test/data' + '"']

foreach name : ['budget', 'cluster', 'devices', 'document_bytes', 'document_conflicts', 'documents', 'doors', 'edit', 'extender', 'json', 'memory', 'mig_config', 'objects', 'owner', 'placement', 'pod_group', 'pod_rules', 'policy', 'repartition', 'report', 'review', 'scan', 'selector', 'value', 'volumes', 'watch', 'yaml']
  test('unit/wire/' + name,
    executable('test_wire_' + name, 'test_' + name + '.c', c_args: wire_test_args,
      dependencies: [wire, dryrun, town]),
    suite: 'unit')
endforeach
