# Every target as a program that runs its corpus once; with -Dfuzz=true (clang) also as a libFuzzer
# program, with the code under test instrumented.
fuzz_targets = [
  'bind', 'cel', 'cluster', 'daemon_configuration', 'dcgm', 'documents', 'edit', 'extender_args', 'intake', 'kubeconfig', 'list',
  'node', 'pod', 'policy', 'preempt', 'review', 'scan', 'scrape', 'selector', 'value_yaml', 'watch_event', 'workload',
  'custom_resource', 'gpu_quota', 'mig_config', 'repartition', 'selftest_probe',
]
fuzz_deps = {'intake': [kube], 'kubeconfig': [kube], 'mig_config': [advice], 'workload': [dryrun]}
fuzz_files = {'selftest_probe': files('../../cmd/shikirictl/selftest_probe.c')}
fuzz_inc = {
  'intake': [include_directories('../../src/kube')],
  'kubeconfig': [include_directories('../../src/kube')],
  'scan': [include_directories('../../src/wire')],
  'selftest_probe': [include_directories('../../cmd/shikirictl')],
}
if is_variable('ledger')
  fuzz_targets += ['gpu_faults', 'ledger_file']
  fuzz_deps += {'gpu_faults': [ledger], 'ledger_file': [ledger]}
endif

if get_option('tests')
  foreach target : fuzz_targets
    test('fuzz/' + target,
      executable('replay_' + target, 'fuzz_' + target + '.c', 'replay.c', fuzz_files.get(target, []),
        include_directories: fuzz_inc.get(target, []),
        dependencies: [wire, fuzz_deps.get(target, [])]),
      args: [meson.current_source_dir() / 'corpus' / target], suite: 'fuzz', timeout: 120)
  endforeach
endif

if get_option('tests')
  # What lies between the API server's bytes and a pod's request, compiled to count its steps.
  counted = static_library('counted', files(
      '../../src/base/arena.c', '../../src/base/error.c', '../../src/base/names.c', '../../src/base/str.c',
      '../../src/base/units.c', '../../src/core/model.c', '../../src/core/request.c',
      '../../src/core/resource.c', '../../src/kube/facts.c', '../../src/kube/intake.c',
      '../../src/wire/budget.c', '../../src/wire/fields.c', '../../src/wire/items.c', '../../src/wire/lex.c', '../../src/wire/list.c',
      '../../src/wire/node.c', '../../src/wire/objects.c', '../../src/wire/placement.c', '../../src/wire/pod.c', '../../src/wire/scan.c',
      '../../src/wire/scanner.c', '../../src/wire/sift.c', '../../src/wire/split.c', '../../src/wire/tenant.c', '../../src/wire/text.c',
      '../../src/wire/pod_requests.c', '../../src/wire/pod_volumes.c', '../../src/wire/storage.c',
      '../../src/wire/tree.c', '../../src/wire/watch.c'),
    c_args: ['-O2', '-fsanitize-coverage=trace-pc'], include_directories: inc, dependencies: [dep_jansson, dep_threads])
  test('fuzz/work',
    executable('work', 'work.c', 'replay.c', include_directories: [inc, fuzz_inc['intake']], link_with: counted,
      dependencies: [wire]), # for the rest
    # strict_string_checks reads the rest of a string at each call, which is quadratic in a megabyte.
    env: {'ASAN_OPTIONS': 'detect_leaks=1:detect_stack_use_after_return=1'},
    args: [meson.current_source_dir() / 'corpus/intake'], suite: 'fuzz', timeout: 120)
  counted_dry_run = static_library('counted_dry_run', files(
      '../../src/dryrun/expansion_schema.c', '../../src/dryrun/gpu_search.c', '../../src/dryrun/inference.c',
      '../../src/dryrun/inference_counts.c', '../../src/dryrun/inference_specs.c'),
    c_args: ['-O2', '-fsanitize-coverage=trace-pc'], include_directories: dryrun_inc, dependencies: dep_jansson)
  test('fuzz/work_dry_run',
    executable('work_dry_run', 'work_dry_run.c', link_whole: counted_dry_run, dependencies: dryrun), suite: 'fuzz')
endif

if get_option('fuzz')
  fuzz_args = ['-fsanitize=fuzzer,address,undefined', '-fno-sanitize-recover=undefined',
               '-U_FORTIFY_SOURCE']
  fuzz_modules = ['base', 'core', 'advice', 'wire', 'mirror', 'pending', 'dryrun', 'kube']
  if is_variable('ledger')
    fuzz_modules += 'ledger'
  endif
  # The modules' own lists can't be asked for their files, and a file forgotten here would be
  # noticed only by whoever fuzzes next.
  fuzz_sources = run_command(python, '-c', '''import glob, sys
root = sys.argv[1]
print(*(f for m in sys.argv[2:] for f in sorted(glob.glob(f"{root}/src/{m}/**/*.c", recursive=True))), sep="\n")''',
    meson.project_source_root(), fuzz_modules, check: true).stdout().strip().split('\n')
  lib_fuzz = static_library('fuzz_code', fuzz_sources, geometry_c, version_h,
    c_args: ['-fsanitize=fuzzer-no-link,address,undefined', '-fno-sanitize-recover=undefined',
             '-U_FORTIFY_SOURCE'],
    include_directories: [dryrun_inc, include_directories('../../src/core')],
    dependencies: [dep_nettle, dep_pcre, dep_jansson, dep_yaml, dep_sqlite, dep_pq, dep_curl, dep_threads, dep_m],
    build_by_default: true)
  foreach target : fuzz_targets
    executable('fuzz_' + target, 'fuzz_' + target + '.c', fuzz_files.get(target, []),
      c_args: fuzz_args, link_args: fuzz_args,
      include_directories: [inc, fuzz_inc.get(target, [])], link_with: lib_fuzz,
      dependencies: [dep_nettle, dep_pcre, dep_jansson, dep_yaml, dep_sqlite, dep_pq, dep_curl, dep_threads, dep_m])
  endforeach
endif
