"""The comparison on shared GPUs, on workloads that are short or small enough to work out by hand."""
import pytest
from demand import DAY, JOB, NODE_REPLICAS, NOTEBOOK, SERVICE, SITES, Pod, Workload, generate, read_trace
from run import SETUPS, replay


def held_nodes(kind):
    """After its 30 jobs have ended, team 0 holds both nodes with one pod each. Team 1 wants two replicas for a day."""
    pods = [Pod(0, 2 * DAY, 0, kind), *[Pod(1, 9, 0, JOB)] * 30, Pod(2, 2 * DAY, 0, kind), *[Pod(DAY, 2 * DAY, 1, JOB)] * 2]
    return Workload(1, 2, 2, 2 * DAY, DAY, pods)


@pytest.mark.parametrize("setup", sorted(SETUPS.keys() - {"least"}))
def test_two_old_pods_lock_a_team_out(setup):
    all_day, until_noon, never = (50, 0, 24, 0), (75, 50, 12, 7), (100, 100, 0, 0)
    expected = {"most": all_day, "tuned": all_day, "shikiri": all_day,
                "most-task": until_noon, "tuned-task": until_noon, "shikiri-task": until_noon}
    assert replay(held_nodes(NOTEBOOK), setup) == (all_day if setup in expected else never)
    assert replay(held_nodes(SERVICE), setup) == expected.get(setup, never)


def test_default_scoring_spreads_one_team_over_all_nodes():
    workload = Workload(1, 2, 2, DAY, 0, [Pod(0, DAY, team, JOB) for team in (0, 0, 1, 1)])
    assert [replay(workload, setup).served_percent for setup in ("least", "most")] == [50, 100]


def test_a_pool_empties_again_because_services_gather():
    pods = [Pod(0, DAY, 0, SERVICE), *[Pod(1, 3, 0, JOB)] * 15, *[Pod(2, 9, 0, JOB)] * 5, Pod(4, DAY, 0, SERVICE),
            *[Pod(10, DAY, 1, JOB)] * 2]
    assert [replay(Workload(1, 2, 2, DAY, 10, pods), setup).served_percent for setup in ("most", "tuned", "shikiri")] == [50, 100, 100]


@pytest.mark.parametrize("setup", ["most", "tuned", "shikiri", "shikiri-pool", "limit"])
def test_one_pod_closes_fewer_replicas_on_a_smaller_node(setup):
    workload = Workload(1, 2, 2, DAY, 1, [Pod(0, DAY, 0, JOB), *[Pod(1, DAY, 1, JOB)] * 49])
    running = [replay(workload.on_nodes_of(gpus), setup).served_percent / 2 for gpus in (4, 2, 1)]
    assert running == [1 + 16, 1 + 24, 1 + 28]


def test_smaller_nodes_get_the_same_demand():
    large, small = (generate(name, 1, days=2, uncounted_days=1) for name in ("8x4-90", "32x1-90"))
    assert small == large._replace(nodes=32, node_gpus=1)


def test_no_isolating_setup_beats_the_limit():
    workload = generate("8x4-90", 1, days=4, uncounted_days=1)
    served = {setup: replay(workload, setup).served_percent for setup in SETUPS}
    assert served.pop("whole") < 35
    assert served.pop("mixed") >= served["limit"] == max(served.values())
    assert min(served.values()) > 60


@pytest.mark.parametrize("name", SITES)
def test_the_demand_has_its_stated_load(name):
    workload = generate(name, 1)
    asked = sum(min(pod.end, workload.steps) - pod.start for pod in workload.pods)
    assert asked / (workload.steps * workload.nodes * NODE_REPLICAS) == pytest.approx(SITES[name].load, rel=0.1)


def test_a_trace_becomes_pods_at_70_percent_load(tmp_path):
    jobs = ["job_id,submission_time,duration,num_gpu", *["a,0,900000,8"] * 7, "large,0,900000,16", "last,864000,600,1"]
    (tmp_path / "cluster01.csv").write_text("\r\n".join(jobs), encoding="utf-8-sig")
    workload = read_trace(tmp_path, 1)
    assert (workload.nodes, workload.steps, len(workload.pods)) == (5, 10 * DAY, 57)
