# `meson test --suite lint` takes seconds; cppcheck and clang-tidy are run by test/run.sh.
foreach name : ['layers', 'size', 'docs', 'links', 'tables', 'format', 'tests', 'words', 'commits', 'spelling']
  test('lint/' + name, python, args: files('check_' + name + '.py'), suite: 'lint', timeout: 120)
endforeach
test('lint/core-pure', python, args: [files('check_core_pure.py'), lib_core, lib_advice, lib_dryrun_pure], suite: 'lint')
test('lint/pending-pure', python, args: [files('check_core_pure.py'), '--heap', lib_pending], suite: 'lint')
test('lint/geometry', python, args: files('check_geometry.py'), suite: 'lint', timeout: 120)
test('lint/crds', python, args: [files('../../deploy/generate-crds.py'), '--check'], suite: 'lint')
test('lint/selftest', python, args: files('selftest.py'), suite: 'lint', timeout: 120)
