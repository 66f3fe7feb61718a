foreach name : ['headline', 'quantity', 'repartition', 'repartition_guarantee']
  test('unit/advice/' + name,
    executable('test_advice_' + name, 'test_' + name + '.c', dependencies: [advice, town, mig_sim]),
    suite: 'unit')
endforeach
