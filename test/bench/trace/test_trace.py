"""bench_trace on a trace that is small enough to work out by hand."""
import os
import subprocess
from pathlib import Path

import pytest

PROGRAM = Path(os.environ["SHIKIRI_BUILD"]) / "test/bench/bench_trace"
JOBS = "job_id,submission_time,duration,num_gpu\n"
# b borrows a GPU of the only node for ten hours. a needs that node after 1.5 h, and b's short job comes after 2 h.
FILES = {"tenants.csv": "cluster,name,guaranteed\n1,a,8\n7,b,0\n",
         "cluster01.csv": JOBS + "large,5400,600,8\n",
         "cluster07.csv": JOBS + "long,0,36000,1\r\nshort,7200,60,1"}


def run(directory, *args, files=()):
    for name, text in {**FILES, **dict(files)}.items():
        (directory / name).write_text(text)
    return subprocess.run([PROGRAM, directory, *args], capture_output=True, text=True, check=False)


def medians(directory, *args, files=()):
    result = run(directory, *args, files=files)
    assert result.returncode == 0, result.stderr
    header, *rows = [[cell.strip() for cell in line.split("|")[3:-1]] for line in result.stdout.splitlines()
                     if "| Seed |" in line or "| median |" in line]
    return dict(zip(header, map(float, rows[0]), strict=True))


# a waits 510 min. Without a deadline, the short job waits 330 min, until the reservation runs out.
@pytest.mark.parametrize("args,mean_min", [(["random"], 170), (["oldest"], 170), (["queue"], 170),
                                           (["queue", "--declare", "0"], 280)])
def test_the_large_job_waits_and_only_a_deadline_lets_the_short_one_pass_it(tmp_path, args, mean_min):
    result = medians(tmp_path, *args)
    assert result["Guaranteed: longest, h"] == pytest.approx(8.5, abs=0.05)
    assert result["All jobs: mean, min"] == pytest.approx(mean_min, abs=2)


def test_an_eviction_loses_the_work_since_the_last_full_hour(tmp_path):
    result = medians(tmp_path, "evict")
    assert result["Guaranteed, 8+ GPUs: mean, min"] == pytest.approx(0.5, abs=0.1)
    assert result["Lost work, %"] == pytest.approx(100 * 0.5 / 11.35, abs=0.4)


def test_the_rate_of_evictions_decides_how_long_a_lender_waits(tmp_path):
    files = {"cluster01.csv": JOBS + "own,5400,3600,1\n" * 8, "cluster07.csv": JOBS + "borrowed,0,36000,1\n" * 8}
    slow, fast = (medians(tmp_path, "evict", "--per-minute", n, files=files)["Guaranteed: longest, h"] for n in ("1", "60"))
    assert slow > 5 / 60 and fast < 2 / 60


@pytest.mark.parametrize("every,longest_h", [("1", 0), ("2", 8.5)])
def test_a_lender_waits_beside_a_free_node_that_another_tenant_keeps(tmp_path, every, longest_h):
    files = {"tenants.csv": "cluster,name,guaranteed\n1,a,8\n2,c,8\n7,b,0\n", "cluster02.csv": JOBS}
    result = medians(tmp_path, "queue", "--lend-every", every, files=files)
    assert result["Guaranteed: longest, h"] == pytest.approx(longest_h, abs=0.05)


def test_racks_are_reported_separately_for_the_jobs_that_waited(tmp_path):
    files = {"tenants.csv": "cluster,name,guaranteed\n1,a,192\n", "cluster01.csv": JOBS + "all,0,3600,192\nnext,600,60,88\n"}
    on, off = (medians(tmp_path, "queue", "--rack-nodes", "11", "--topology", flag, files=files) for flag in "10")
    assert (on["Multi-node jobs"], on["Multi-node jobs that waited"]) == (2, 1)
    assert (on["Multi-node: one rack, %"], on["Waited: one rack, %"], off["Waited: one rack, %"]) == (50, 100, 0)


def test_a_job_that_never_runs_is_a_failure_except_on_private_clusters(tmp_path):
    assert medians(tmp_path, "private")["Unfinished jobs"] == 2
    assert run(tmp_path, "queue", files={"cluster01.csv": JOBS + "huge,0,60,16\n"}).returncode == 1


@pytest.mark.parametrize("name,text,error", [
    ("tenants.csv", "", "tenants.csv:0: the file is empty"),
    ("tenants.csv", "cluster,name,guaranteed\n1,a,9\n", "tenants.csv:2: guaranteed must be a multiple of 8"),
    ("tenants.csv", "cluster,name,guaranteed\n2,a,8\n", "cluster02.csv: No such file"),
    ("tenants.csv", "cluster,name,guaranteed\n" + "1,a,8\n" * 17, "tenants.csv:18: a trace has at most 16 tenants"),
    ("cluster01.csv", "large,0,60,8\n", "cluster01.csv:1: the header must be job_id,"),
    ("cluster01.csv", JOBS + "x,0,60,8,1\n", "cluster01.csv:2: the row does not match the header"),
    ("cluster01.csv", JOBS + "x,1k,60,8\n", "cluster01.csv:2: times must be whole seconds"),
    ("cluster01.csv", JOBS + "x,0,60,12\n", "cluster01.csv:2: num_gpu must be"),
    ("cluster01.csv", JOBS + "x" * 300 + ",0,60,8\n", "cluster01.csv:2: the line is too long"),
])
def test_a_bad_file_is_named_with_its_line(tmp_path, name, text, error):
    result = run(tmp_path, files={name: text})
    assert result.returncode == 2 and error in result.stderr


@pytest.mark.parametrize("args", [["fifo"], ["--seeds", "0"], ["--declare"], ["--what", "1"]])
def test_bad_arguments_print_the_usage(tmp_path, args):
    result = run(tmp_path, *args)
    assert result.returncode == 2 and result.stderr.startswith("usage:")
