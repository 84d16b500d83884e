"""rondo_watch.py, `follow` and `launch --real` with real Gloo ranks. PyTorch 2 adds FSDP2, pipelining and torch.compile."""
import _thread
import ast
import contextlib
import hashlib
import json
import os
import re
import signal
import subprocess
import textwrap
import threading
import time
import types
import unittest
from pathlib import Path
from unittest import mock

from command_line import CLI, PYTHON, ROOT, CommandLineTest, manual_example
from depth import exhaustive_only
from ports import reserved_port
from watch_records import watch  # It also puts the package rondo on the path.
from rondo import real_launch

JOB = Path(__file__).with_name("watched_job.py")
WATCH = [PYTHON, "-B", watch.__file__, "run", "job"]
VERSION = subprocess.run([PYTHON, "-c", "import torch; print(torch.__version__)"], capture_output=True, text=True).stdout
os.environ.update(OMP_NUM_THREADS="1", OPENBLAS_NUM_THREADS="1", GLOO_SOCKET_IFNAME="lo", USE_LIBUV="0")
TRAINING = """import os, sys, time, torch, torch.distributed as dist
dist.init_process_group("gloo"); rank, x = dist.get_rank(), torch.ones(4)
model = torch.nn.parallel.DistributedDataParallel(torch.nn.Linear(4, 4)); optimiser = torch.optim.SGD(model.parameters(), lr=0.1)
def train(steps):
    for _ in range(steps): model(x).sum().backward(); optimiser.step()
"""
# The launcher could otherwise end rank 0 so soon after rank 1 that their order is unknown.
RANK_0_SURVIVES = "import signal\nif rank == 0: signal.signal(signal.SIGTERM, signal.SIG_IGN)\n"
# Debian 13's PyTorch has no libuv, and PyTorch 1.13 cannot parse the default of --redirects under Python 3.11.
DEBIAN_TORCHRUN = """import functools
from torch.distributed import TCPStore, run
from torch.distributed.elastic.rendezvous import static_tcp_rendezvous
if "use_libuv" in TCPStore.__init__.__doc__:
    static_tcp_rendezvous.TCPStore = functools.partial(TCPStore, use_libuv=False)
parse = run.Std.from_str
run.Std.from_str = lambda text: parse(text) or run.Std.NONE
run.main()"""


def torchrun(world, *options):
    port = reserved_port()
    # The redirects name no rank. PyTorch 1.13 needs them under Python 3.11.
    launcher = ["-c", DEBIAN_TORCHRUN] if "debian" in VERSION else ["-m", "torch.distributed.run"]
    return [PYTHON, *launcher, f"--nproc_per_node={world}", f"--master_port={port}", "--monitor_interval=0.1",
            "--redirects=9:1", "--tee=9:1", *options]


def processes_naming(text):
    found = subprocess.run(["pgrep", "-f", re.escape(str(text))], capture_output=True, text=True)
    return found.stdout.split()


def kill_processes_in(folder):
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if (process / "cwd").samefile(folder):
                os.kill(int(process.name), signal.SIGKILL)


class WatchTest(CommandLineTest):
    def run_job(self, command, code=0, **environment):
        done = subprocess.run(list(map(str, command)), cwd=self.folder, env={**os.environ, **environment}, capture_output=True, text=True,
                              timeout=200)
        self.assertEqual(done.returncode, code, done.stderr)
        return done

    def start_job(self, command):
        """torchrun does not end a rank's own children, and CTest would wait for any that holds its pipe."""
        self.addCleanup(kill_processes_in, self.folder)
        job = self.enterContext(subprocess.Popen(command, cwd=self.folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
        self.addCleanup(job.terminate)
        return job

    def training(self, body):
        """The body begins at line 6."""
        return self.write("train.py", TRAINING + textwrap.dedent(body).lstrip("\n"))

    def real(self, body, code):
        report = self.json("launch", self.training(body), "--real", "--workers", 2, code=code)
        self.assertEqual(processes_naming(self.folder), [])
        return report


class Unchanged(WatchTest):
    def compare(self, kind, world):
        plain, watched = (sorted(re.findall(r"^result \d (\S+) (\d+) (\S+)", self.run_job(command).stdout, re.M))
                          for command in ([*torchrun(world), JOB, kind], [*WATCH, *torchrun(world), JOB, kind]))
        self.assertEqual((watched, len(plain)), (plain, world))
        report, losses = self.json("follow", "job"), [float(loss) for *_, loss in plain if loss != "None"]
        self.assertEqual((report["status"], report["steps"], report["world_size"]), ("finished", 12, world))
        self.assertAlmostEqual(report["train_loss"], sum(losses) / len(losses), places=5)
        return report, int(plain[0][1])

    @exhaustive_only
    def test_ddp(self):
        report, _ = self.compare("ddp", 3)
        parameters = 64 * 256 + 256 + 256 * 256 + 256 + 256 * 64 + 64
        self.assertEqual(sum(one["bytes"] * one["calls"] for one in report["collectives"]), 10 * 4 * parameters)

    def test_a_pipeline(self):
        report, _ = self.compare("pipeline", 2)
        self.assertEqual([(one["name"], one["bytes"], one["calls"]) for one in report["collectives"]], [("send_recv", 4 * 8 * 256, 80)])

    @unittest.skipIf(VERSION.startswith("1."), "needs PyTorch 2; choose one with RONDO_PYTHON")
    def test_pytorch_2(self):
        # Even unwatched, PyTorch 2.6 hangs in 1F1B over Gloo, and has no FSDP2 for the CPU.
        for kind in ("compiled",) if VERSION.startswith("2.6.") else ("1f1b", "fsdp2", "compiled"):
            with self.subTest(kind):
                self.setUp()
                self.assertEqual(self.compare(kind, 2)[1] > 0, kind == "compiled")

    def test_exit_codes_and_signals_pass_also_without_a_folder(self):
        self.run_job([*WATCH, "sh", "-c", "exit 7"], code=7)
        self.assertIn("exited with code 7 before any rank", self.json("follow", "job", code=1)["error"])
        self.run_job([*WATCH, "sh", "-c", "kill -TERM $$"], code=-signal.SIGTERM)
        self.assertIn("runs unwatched", self.run_job([*WATCH[:-1], "/proc/none", "true"]).stderr)

    def test_a_pytorch_that_cannot_be_hooked_runs_unwatched(self):
        self.write("torch/__init__.py", "__version__ = '99'")
        done = self.run_job([*WATCH, PYTHON, "-c", "import torch; print(torch.__version__)"])
        self.assertEqual((done.stdout, "runs unwatched" in done.stderr), ("99\n", True))

    @exhaustive_only
    def test_a_blocked_folder_does_not_hold_the_job_up(self):
        self.write("alone.py", textwrap.dedent("""
            import os, sys, torch
            weight = torch.ones(1, requires_grad=True); optimiser = torch.optim.SGD([weight], lr=0); optimiser.step()
            own = sys.modules["rondo_watch"].current.log.latest
            own.prefix = "blocked-"; os.mkfifo("blocked-0.jsonl")
            for _ in range(6000): weight.sum().backward(); optimiser.step()
            print("done")"""))
        self.assertEqual(self.run_job([*WATCH, PYTHON, "alone.py"]).stdout, "done\n")

    def test_the_loss_of_a_gpu_is_read_only_after_its_copy(self):
        torch, loss = mock.MagicMock(), mock.MagicMock(device=types.SimpleNamespace(type="cuda"))
        torch.cuda.is_current_stream_capturing.return_value = False
        torch.cuda.Event().query.side_effect, torch.empty().item.return_value = [False, True], 0.25
        with mock.patch.dict("sys.modules", torch=torch):
            scalar = watch.Scalar(loss)
            self.assertEqual((scalar.has_arrived(), torch.empty().item.called), (False, False))
            self.assertEqual((scalar.has_arrived(), scalar.value), (True, 0.25))
        self.assertTrue(torch.empty().copy_.call_args.kwargs["non_blocking"])
        self.assertFalse(loss.item.called or torch.cuda.synchronize.called or torch.cuda.Event().synchronize.called)

    def test_a_loss_that_arrives_long_after_its_step_is_recorded(self):
        """Each loss stands in for a GPU's, which arrives 40 steps late, or a moment after the last step."""
        self.write("alone.py", textwrap.dedent("""
            import time, torch, rondo_watch
            class LateScalar:
                def __init__(self, value):
                    self.value, self.later, self.due = None, value, step + 40
                def has_arrived(self):
                    if step >= self.due or time.monotonic() > ended + 0.2:
                        self.value = self.later
                    return self.value is not None
            rondo_watch.Scalar, ended = LateScalar, float("inf")
            weight = torch.nn.Parameter(torch.zeros(1)); optimiser = torch.optim.SGD([weight], lr=0.5)
            for step in range(100):
                (weight + 100).sum().backward(); optimiser.step(); optimiser.zero_grad()
            ended = time.monotonic()"""))
        self.run_job([*WATCH, PYTHON, "alone.py"])
        records = [json.loads(line) for file in self.folder.glob("*/rank0-*.jsonl") for line in file.read_text().splitlines()]
        losses = {record[3]: record[6] for record in records if record[0] == "step"}
        self.assertEqual([losses[number] for number in range(2, 101)], [100.5 - number / 2 for number in range(2, 101)])


class Loops(WatchTest):
    SCRIPT = JOB.with_name("watched_loops.py")

    def reports(self, *names):
        self.run_job([PYTHON, "-B", self.SCRIPT, *names])
        return [json.loads(self.cli("trace", name, "--json").stdout.replace("\xa0", " ")) for name in names]

    def place(self, comment):
        return f"mostly at {self.SCRIPT.name}:{len(self.SCRIPT.read_text().partition('# ' + comment)[0].splitlines())}"

    @exhaustive_only
    def test_no_healthy_loop_gets_an_alarm(self):
        names = "early_fetch gan plain accumulation validation unequal_lengths rollouts two_loaders closure recomputation".split()
        reports = self.reports(*names)
        for name, report in zip(names, reports):
            with self.subTest(name):
                self.assertEqual((report["status"], report["bottleneck"]["kind"], report["verdict"]["kind"]), ("finished", "none", "speed"))
                self.assertGreaterEqual(report["steps"], 20)
                self.assertNotRegex(" ".join([report["verdict"]["text"], *report.get("notices", [])]), "stall|NaN|largest overhead")
        for report in reports[:2]:
            self.assertIn(self.place("forward"), report["verdict"]["text"])

    @exhaustive_only
    def test_skipped_steps_and_time_outside_steps_are_reported(self):
        script, scaler, outside = self.reports("skipped_by_the_script", "skipped_by_the_scaler", "outside_steps")
        for report, words in (script, "75 backward passes"), (scaler, "skipped 75 of 100 steps"):
            self.assertEqual((report["verdict"]["headline"], report["train_loss"]), ("Training diverged", None))
            self.assertRegex(" ".join(report["notices"]), "step 25.*" + words)
        self.assertRegex(" ".join(outside["notices"]), f"20.4 s, {self.place('before')}.* 30 s .*{self.place('after')}")

    @exhaustive_only
    def test_ranks_that_share_only_their_loss_are_unsynchronised_but_local_sgd_is_not(self):
        for shared in "loss", "model.module.weight":
            report = self.real(f"""
                for number in range(12):
                    (loss := model.module(x).sum()).backward(); optimiser.step()
                    if number == 9: dist.all_reduce({shared}.detach())
            """, 0)
            self.assertEqual("trains its own model" in " ".join(report.get("notices", [])), shared == "loss")


class Explained(WatchTest):
    @exhaustive_only
    def test_the_manual_names_its_slow_loader(self):
        self.write("slow_loader.py", manual_example("first-diagnosis.md", "class Samples"))
        report = self.json("launch", "slow_loader.py", "--real", "--workers", 2, "--record", "real.rondo")
        self.assertRegex(report["bottleneck"]["text"], "^Rank 1 is a straggler: its data loading")
        simulated = self.json("launch", "slow_loader.py", "--like", "real.rondo")
        self.assertAlmostEqual(simulated["train_loss"], report["train_loss"], places=5)
        link = simulated["spec"]["cluster"]["link"]
        self.assertAlmostEqual(link["gbit_per_s"] / 8 / report["collectives"][0]["bus_gb_per_s"], 1, delta=0.01)
        self.assertEqual((simulated["world_size"], simulated["steps"]), (2, report["steps"]))

    def test_a_mismatch_ends_the_run_and_its_processes(self):
        problem = self.real("""
            train(3)
            if rank == 0: dist.barrier()
            train(1)""", code=1)["problem"]
        self.assertEqual(problem["text"], "Mismatch: rank 0 calls barrier() at train.py:7, but rank 1 calls all_reduce() at train.py:5.")

    @exhaustive_only
    def test_a_cycle_of_sends_is_a_deadlock(self):
        problem = self.real("dist.send(x, 1 - rank)", code=1)["problem"]
        self.assertEqual((problem["kind"], [(one["line"], one["waits_for"]) for one in problem["ranks"]]),
                         ("deadlock", [(6, [1]), (6, [0])]))

    @exhaustive_only
    def test_a_rank_that_leaves_early_is_blamed_for_the_exception_of_another(self):
        self.assertRegex(self.real("train(3 if rank else 5)", code=1)["error"],
                         r"rank 0 waits in all_reduce\(\) at train.py:5, but rank 1 has already exited")

    def test_a_rank_that_gives_up_is_blamed_instead_of_those_that_the_launcher_ends(self):
        self.assertRegex(self.real("train(2)\nif rank == 0: sys.exit(3)\ntime.sleep(60)", code=1)["error"],
                         "^At train.py:7, rank 0 exits with code 3")

    @exhaustive_only
    def test_an_exit_before_the_first_step_is_blamed_but_not_one_after_a_failed_call(self):
        self.assertRegex(self.real("if rank == 0: sys.exit(3)\ntime.sleep(60)", code=1)["error"], "rank 0 exits with code 3")
        error = self.real(RANK_0_SURVIVES + "train(2)\nif rank == 1: os.kill(os.getpid(), 15)\n"
                          "try: dist.barrier()\nexcept RuntimeError: pass\nsys.exit(3)", code=1)["error"]
        self.assertRegex(error, "^Rank 1 .*first to end")

    @exhaustive_only
    def test_an_exit_with_an_unknown_code_blames_nobody(self):
        error = self.real("train(2)\nif rank == 1: raise SystemExit(3)\ntime.sleep(60)", code=1)["error"]
        self.assertIn("rank 1 has exited", error)
        self.assertNotIn("first", error)

    @exhaustive_only
    def test_an_exception_that_ends_in_an_exit_code_is_named(self):
        error = self.real("""
            try: train(2 + 1 // (1 - rank))
            except ZeroDivisionError: sys.exit(1)""", code=1)["error"]
        self.assertRegex(error, "^At train.py:6, rank 1 raises ZeroDivisionError")

    @exhaustive_only
    def test_a_rank_that_gloo_aborts_keeps_its_last_call(self):
        problem = self.real("train(2); dist.all_reduce(torch.ones(100 if rank else 100_000))", code=1)["problem"]
        self.assertEqual((problem["kind"], [one["line"] for one in problem["ranks"]]), ("mismatch", [6, 6]))

    @exhaustive_only
    def test_the_first_rank_to_die_is_named(self):
        report = self.real(RANK_0_SURVIVES + "train(3); dist.barrier()\nif rank: os.kill(os.getpid(), 9)\ntrain(3)", code=1)
        self.assertNotIn("could not read the loss", str(report))
        # The launcher may collect the status first.
        self.assertRegex(report["error"], r"^Rank 1 on \S+ was the first to end: it was (killed by SIGKILL|ended without an exception)")

    @exhaustive_only
    def test_an_exception_in_a_loader_is_the_cause_whatever_its_words_and_the_excepthook(self):
        error = self.real("""
            sys.excepthook = lambda *_: None
            def collate(batch):
                if rank: raise RuntimeError("Connection closed by peer\\nwhile reading shard 7")
            for _ in torch.utils.data.DataLoader([0], num_workers=1, collate_fn=collate, multiprocessing_context="fork"): train(2)""",
                          code=1)["error"]
        self.assertRegex(error, "^At train.py:8, rank 1 raises RuntimeError.*while reading shard 7")

    @exhaustive_only
    def test_a_loader_that_imports_an_unguarded_script_is_no_new_start_of_the_job(self):
        script = self.training("""
            train(2)
            for _ in torch.utils.data.DataLoader([0], num_workers=rank, multiprocessing_context="spawn" if rank else None): train(1)""")
        # The worker's own group never forms, because it has a store to itself.
        start = 'dist.init_process_group("gloo", "file://" + os.path.abspath(__name__), rank=int(os.environ["RANK"]), world_size=2)'
        script.write_text(script.read_text().replace('dist.init_process_group("gloo")', start))
        self.start_job([*WATCH, *torchrun(2), script])
        with subprocess.Popen([CLI, "follow", "job"], cwd=self.folder, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE,
                              text=True) as follow:
            verdict = next(line for line in follow.stderr if "No progress" in line or "has not started" in line)
            follow.terminate()
        self.assertRegex(verdict, r"No progress .* rank 1 is loading data")

    @exhaustive_only
    def test_another_thread_trains_in_parts_with_the_single_file(self):
        script = self.training("""
            import rondo, threading
            def work():
                for step in range(8):
                    time.sleep(0.2 * rank); train(1); optimiser.step(); rondo.log(loss=step)
            (thread := threading.Thread(target=work)).start(); thread.join()""")
        self.run_job([*WATCH, *torchrun(2), script], PYTHONPATH="")
        report = self.json("follow", "job")
        self.assertEqual((report["steps"], report["train_loss"], report["bottleneck"].get("rank")), (8, 7, 1))

    def test_a_signal_arrives_once_whoever_gets_it(self):
        self.write("count.py", textwrap.dedent("""
            import os, signal, sys, time
            signal.signal(signal.SIGUSR1, lambda *_: os.write(1, b"one\\n"))  # print is not reentrant
            signal.signal(signal.SIGUSR2, lambda *_: sys.exit())
            print("ready", flush=True); time.sleep(100)"""))
        for send in (os.kill, os.killpg):
            with subprocess.Popen([*WATCH, PYTHON, "count.py"], cwd=self.folder, stdout=subprocess.PIPE, text=True,
                                  start_new_session=True) as job:
                self.assertEqual(job.stdout.readline(), "ready\n")
                send(job.pid, signal.SIGUSR1)
                self.assertEqual(job.stdout.readline(), "one\n")
                job.send_signal(signal.SIGUSR2)
                self.assertEqual(job.stdout.read(), "")

    @exhaustive_only
    def test_a_closure_is_evaluated_as_a_forward_pass_and_a_sending_thread_is_no_deadlock(self):
        report = self.real("""
            import threading
            def send_twice(): dist.send(x, 0); time.sleep(4); dist.send(x, 0)
            if rank: threading.Thread(target=send_twice, daemon=True).start(); dist.recv(x.clone(), 0)
            else: dist.recv(x, 1); dist.recv(x, 1); dist.send(x, 1)
            def closure():
                optimiser.zero_grad(); time.sleep(0.2 * rank); loss = model(x).square().mean(); loss.backward(); return loss
            optimiser = torch.optim.LBFGS(model.parameters(), lr=0.01, max_iter=2)
            for _ in range(6): loss = optimiser.step(closure)
            if rank == 0: open(__file__ + ".loss", "w").write(str(loss.item()))""", code=0)
        self.assertAlmostEqual(report["train_loss"], float((self.folder / "train.py.loss").read_text()), places=6)
        self.assertRegex(report["bottleneck"]["text"], "^Rank 1 is a straggler: its forward pass")

    @exhaustive_only
    def test_a_pause_is_withdrawn_and_a_restart_is_followed(self):
        script = self.training("""
            train(4)
            while rank == 1 and not os.path.exists("seen"): time.sleep(0.05)
            train(2)
            if os.environ["TORCHELASTIC_RESTART_COUNT"] == "0" and rank == 1: time.sleep(1); raise ValueError("once")
            dist.barrier()""")
        # A restart needs a new store.
        script.write_text(script.read_text().replace(
            '("gloo")', '("gloo", "file://" + os.path.abspath(os.environ["TORCHELASTIC_RESTART_COUNT"]), '
                        'rank=int(os.environ["RANK"]), world_size=2)'))
        job = self.start_job([*WATCH, *torchrun(2, "--max_restarts=1"), script])
        with subprocess.Popen([CLI, "follow", "job", "--json"], cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                              text=True) as follow:
            pause = next(line for line in follow.stderr if "at train.py:7" in line)
            self.write("seen", "")
            self.assertIn("The job has continued.", follow.stderr.read())
            report = json.load(follow.stdout)
        self.assertRegex(pause, r"No progress for \d+ s: rank 1 is running at train.py:7, and rank 0 waits in all_reduce\(\) at train.py:5")
        self.assertEqual((job.wait(), report["status"], report["steps"], "problem" in report), (0, "finished", 12, False))

    @exhaustive_only
    def test_stopping_or_killing_the_command_leaves_no_process(self):
        script = self.training("""
            import signal, subprocess; signal.signal(signal.SIGTERM, signal.SIG_IGN)
            subprocess.Popen([sys.executable, "-c", "import time; time.sleep(300)", __file__], start_new_session=True)
            print("started"); train(10 ** 9)""")
        for ending, code in ((signal.SIGINT, 0), (signal.SIGKILL, -signal.SIGKILL)):
            with subprocess.Popen([CLI, "launch", script, "--real", "--workers", "1"], stdout=subprocess.PIPE, text=True) as launch:
                self.assertEqual(launch.stdout.readline(), "started\n")
                launch.send_signal(ending)
                self.assertEqual(("stopped" in launch.stdout.read(), launch.wait()), (code == 0, code))
            subprocess.run(["timeout", "30", "sh", "-c", 'while pgrep -f "$SCRIPT" >/dev/null; do sleep 0.1; done'], check=True,
                           env={**os.environ, "SCRIPT": str(script)})

    def test_no_process_of_the_job_listens_on_the_network(self):
        """The script forms two groups in a row, under torchrun or from its own ranks, and lists its job's sockets from /proc."""
        body = textwrap.dedent("""
            import glob, os, torch, torch.distributed as dist
            def train(rank):
                for _ in range(2):
                    dist.init_process_group("gloo", rank=rank, world_size=2)
                    x = torch.ones(1); dist.all_reduce(x)
                    links = {os.path.realpath(link).rpartition("/")[2] for process in (os.getpid(), os.getppid())
                             for link in glob.glob(f"/proc/{process}/fd/*")}
                    rows = [row.split() for table in glob.glob("/proc/net/tcp*") for row in open(table)]
                    own = [row[1].partition(":")[0] for row in rows if f"socket:[{row[9]}]" in links]
                    print(f"sum {x.item():.0f} at {sorted(set(own))}\\n", end="")
                    dist.barrier(); dist.destroy_process_group()
            if __name__ == "__main__":
            """)
        starts = ["train(int(os.environ['RANK']))", "os.environ['MASTER_PORT'] = '29500'; torch.multiprocessing.spawn(train, nprocs=2)"]
        for start in starts:
            output = self.cli("launch", self.write("groups.py", f"{body}    {start}\n"), "--real", "--workers", 2).stdout
            self.assertEqual(re.findall("sum .*", output), ["sum 2 at ['0100007F']"] * 4)

    def test_a_script_for_gpus_is_refused_before_it_starts(self):
        refusal = self.cli("launch", ROOT / "resources/scripts/ddp.py", "--real", code=2).stderr
        self.assertIn("ddp.py:12: this script needs a GPU for the NCCL backend", refusal)

    def test_only_code_that_always_runs_needs_a_gpu(self):
        cases = {'device = f"cuda:{rank}"\nmodel.to(device)': 2,
                 'def main():\n  model.cuda()\nif __name__ == "__main__":\n  main()': 2,
                 'device = torch.device("cuda")\nif not torch.cuda.is_available(): device = "cpu"\nmodel.to(device)': 0,
                 'def setup():\n  if not torch.cuda.is_available(): return\n  torch.cuda.set_device(0)\nsetup()': 0,
                 'def move():\n  model.cuda()\nif options.gpu: move()': 0}
        with mock.patch.dict("sys.modules", torch=mock.Mock(**{"cuda.is_available.return_value": False})):
            self.assertEqual({code: real_launch.why_refused(ast.parse(code))[1] for code in cases}, cases)


class NativeThreads(unittest.TestCase):
    def test_the_exit_waits_for_a_thread_that_will_need_the_gil(self):
        began, results = threading.Event(), []
        _thread.start_new_thread(lambda: (began.set(), results.append(hashlib.pbkdf2_hmac("sha256", b"", b"", 2_000_000))), ())
        began.wait()
        watch.await_native_threads(time.monotonic() + 100)
        self.assertEqual(len(results), 1)


if __name__ == "__main__":
    unittest.main()
