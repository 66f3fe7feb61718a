lib_mirror = static_library('mirror',
  'block.c', 'devices.c', 'documents.c', 'edition.c', 'index.c', 'kept.c', 'node.c', 'object.c', 'words.c',
  'world.c', 'world_devices.c', 'world_nodes.c', 'node_set.c', 'history.c', 'forecast.c', 'mig_change.c', 'nominations.c',
  'cooldowns.c', 'group_losses.c', 'group_sums.c', 'pod_groups.c', 'rejections.c', 'settling.c', 'gpu_health.c', 'storage.c', 'subtenants.c',
  include_directories: inc, dependencies: [base, core, wire])
mirror = declare_dependency(link_with: lib_mirror, include_directories: inc,
  dependencies: [base, core, wire])
