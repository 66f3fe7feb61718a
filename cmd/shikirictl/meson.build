reasons_c = custom_target('reasons.c',
  input: ['reasons.py', '../../docs/reference/reasons.md'], output: 'reasons.c',
  command: [python, '@INPUT0@', '@INPUT1@', '@OUTPUT@'])
shikirictl = executable('shikirictl',
  'assess.c', 'assess_report.c', 'assess_sharing.c', 'assess_tenants.c', 'consolidate.c', 'assess_recommended.c',
  'assess_spare.c', 'assess_unassessed.c', 'assess_workloads.c', 'doctor_node_facts.c', 'doctor_node_pools.c',
  'doctor_chart.c', 'kubectl.c', 'support_bundle.c', 'bundle_cluster.c', 'bundle_fields.c',
  'selftest.c', 'selftest_checks.c', 'selftest_objects.c', 'selftest_plan.c', 'selftest_probe.c',
  'apply.c', 'audit.c', 'certificate.c', 'certs.c', 'certs_cluster.c', 'change.c', 'client.c', 'complete.c',
  'completion.c', 'context.c', 'cordon.c', 'describe.c', 'diff.c', 'difference.c', 'doctor.c',
  'doctor_closed_nodes.c',
  'doctor_cluster.c', 'doctor_config.c', 'doctor_daemon.c', 'doctor_devices.c', 'doctor_doors.c',
  'doctor_extender.c', 'doctor_gather.c', 'door.c', 'dry_report.c', 'dry_run.c', 'edit.c', 'explain.c', 'explain_pod.c',
  'export.c', 'files.c', 'forms.c', 'forward.c', 'get.c', 'help.c', 'import.c', 'input.c', 'ledger.c', 'login.c', 'main.c', 'map.c',
  'move.c', 'objects.c', 'offline.c', 'options.c', 'output.c', 'pki.c', 'policy.c', 'probe.c',
  'problem.c', 'program.c', 'release.c', 'replay.c', 'scheduler_config.c', 'scoring.c', 'set.c',
  'set_grant.c', 'set_tenant.c', 'show.c', 'sort.c', 'style.c', 'table.c', 'top.c', 'ui.c', 'url.c', 'usage.c',
  'ungate.c', 'version.c', 'top_pods.c', 'empty.c', 'report.c', 'waste.c', 'watch.c', 'whoami.c', reasons_c,
  'import_mig.c', 'managed_resources.c', 'preset_bands.c', 'recommend.c', 'recommend_sharing.c', 'resource_quotas.c',
  include_directories: inc, dependencies: [dryrun, kube_client, wire, advice, core, base, dep_curl, dep_gnutls], install: true)

if meson.can_run_host_binaries()
  custom_target('shikirictl.1', output: 'shikirictl.1', install: true, install_dir: get_option('mandir') / 'man1',
    command: [python, files('../man.py'), shikirictl, meson.project_version(), '@OUTPUT@'])
endif

# kubectl finds its plugins by name: `kubectl shikiri get nodes`.
install_symlink('kubectl-shikiri', install_dir: get_option('bindir'), pointing_to: 'shikirictl')
install_data('kubectl_complete-shikiri', install_dir: get_option('bindir'), install_mode: 'rwxr-xr-x')

foreach shell, place : {
  'bash': ['bash-completion/completions', 'shikirictl'],
  'fish': ['fish/vendor_completions.d', 'shikirictl.fish'],
  'zsh': ['zsh/site-functions', '_shikirictl'],
}
  install_data('completion.' + shell, install_dir: get_option('datadir') / place[0], rename: place[1])
endforeach
