title: MIG labels that cannot be read, or that NodeFacts dispute, close the node
documents:
  - strangers
  - {kind: NodeFacts, name: agrees, nodeSelector: {matchLabels: {case: agrees}}, migProfiles: {1g.10gb: 7}, sharing: none}
  - {kind: NodeFacts, name: count, nodeSelector: {matchLabels: {case: count}}, migProfiles: {1g.10gb: 6}}
  - {kind: NodeFacts, name: replicas, nodeSelector: {matchLabels: {case: replicas}}, migProfiles: {1g.10gb: 7}, replicas: 2}
  - {kind: NodeFacts, name: sharing, nodeSelector: {matchLabels: {case: sharing}}, migProfiles: {1g.10gb: 7}, sharing: mps}
nodes:
  - {is: a100-1g, name: agrees, labels: {case: agrees}, gives: {mig-1g.10gb: {isolation: mig}}}
  - {is: a100-1g, name: count, labels: {case: count}, gives: {mig-1g.10gb: NodeInconsistent}}
  - {is: a100-1g, name: replicas, labels: {case: replicas}, gives: {mig-1g.10gb: NodeInconsistent}}
  - {is: a100-1g, name: sharing, labels: {case: sharing}, gives: {mig-1g.10gb: NodeInconsistent}}
  - {is: a100-1g, name: letter, labels: {nvidia.com/mig-1g.10gb.count: 7x}, gives: {mig-1g.10gb: NodeInconsistent}}
  - {is: a100-1g, name: fraction, labels: {nvidia.com/mig-1g.10gb.count: "7.0"}, gives: {mig-1g.10gb: NodeInconsistent}}
  - {is: a100-1g, name: huge, labels: {nvidia.com/mig-1g.10gb.count: "7000000000"}, gives: {mig-1g.10gb: NodeInconsistent}}
