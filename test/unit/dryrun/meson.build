foreach name : ['inference', 'manifest', 'plan', 'plan_admission', 'plan_pods', 'plan_preempt', 'warnings',
                'workload', 'workload_kinds', 'workload_refusals']
  test('unit/dryrun/' + name,
    executable('test_dryrun_' + name, 'test_' + name + '.c', c_args: wire_test_args,
      include_directories: include_directories('../core', '../wire'), dependencies: [dryrun, town]),
    suite: 'unit')
endforeach
