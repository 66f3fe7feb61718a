ledger_deps = [ledger, dep_cmocka]
ledger_fixture = static_library('ledger_fixture', 'fixture.c', 'fixture_pg.c', '../../lib/fault_vfs.c',
  include_directories: test_inc, dependencies: ledger_deps)
legacy_ledger = custom_target(input: '../../data/ledgers/63e0735.tar.gz', output: 'legacy.db',
  command: ['tar', '-xzOf', '@INPUT@', 'stopped.db'], capture: true, build_by_default: true)

ledger_on_both = ['life', 'telemetry', 'damage', 'ended_pods', 'fold', 'usage', 'verify']
ledger_on_sqlite = ['open', 'faults', 'lost_statements', 'migration']
ledger_on_postgres = ['postgres', 'copy', 'parity']

foreach name : ledger_on_both + ledger_on_sqlite + ledger_on_postgres
  exe = executable('test_ledger_' + name, 'test_' + name + '.c', link_with: ledger_fixture,
    include_directories: test_inc, dependencies: ledger_deps)
  if name not in ledger_on_postgres
    test('unit/ledger/' + name, exe, args: legacy_ledger, suite: 'unit', timeout: 120)
  endif
  if name not in ledger_on_sqlite
    kind = name == 'parity' ? 'prop' : 'unit'
    test(kind + '/ledger/postgres/' + name, python,
      args: [files('../../lib/postgres.py'), exe, legacy_ledger], suite: kind, timeout: 300)
  endif
endforeach
