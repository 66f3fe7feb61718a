cel_answers = executable('cel_answers', 'answers.c', dependencies: wire)

test('unit/cel/recorded', python, args: [files('differential.py'), cel_answers], suite: 'unit')
test('unit/cel/generated', python, args: [files('differential.py'), cel_answers, '--generated', '20000'],
  suite: 'unit', timeout: 0)
