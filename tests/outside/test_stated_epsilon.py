"""Under default settings, the ε in a report holds for the user's files and for each machine's."""
import json
import random
import unittest

from class_programs import Host
from command_line import CommandLineTest

PRIVATE = "--set=privacy.kind=dp", "--set=run_on=simulated", "--set=stop.rounds=2"
TESTED = *PRIVATE, "--set=data.test=0.2"
SEEDED = "--set=privacy.secure_mode=false"


class StatedEpsilon(CommandLineTest):
    def setUp(self):
        super().setUp()
        draw = random.Random(1)
        for name in "wards/east", "wards/north", "wards/south", "public":
            rows = [(draw.gauss(0, 1), draw.gauss(0, 1)) for _ in range(200)]
            self.write(f"{name}.csv", "a,b,label\n" + "".join(f"{a:.3f},{b:.3f},{'ill' if a > 0 else 'well'}\n" for a, b in rows))

    def test_the_noise_on_own_files_cannot_be_repeated(self):
        weights = [{self.json("run", "wards", *TESTED, *more)["weights_sha256"] for _ in range(2)} for more in ([], [SEEDED])]
        self.assertEqual(list(map(len, weights)), [2, 1])

    def test_seeded_noise_on_own_files_states_no_epsilon(self):
        done = self.cli("run", "wards", *TESTED, SEEDED, "--report=report.json")
        self.assertIsNone(json.loads((self.folder / "report.json").read_text())["epsilon"])
        self.assertIn("no privacy guarantee", done.stderr)
        self.assertIsNone(self.json("predict", "wards", *TESTED, SEEDED).get("epsilon"))
        self.assertIsNotNone(self.json("run", "wards", *TESTED)["epsilon"])

    def test_whatever_needs_to_repeat_such_a_run_says_that_it_cannot(self):
        self.assertTrue(self.json("run", "wards", *TESTED, "--record=run.rondo")["privacy"]["secure"])
        self.assertTrue(self.json("replay", "run.rondo")["privacy"]["secure"])
        for command in ("branch", "run.rondo", "--at=1"), ("run", "wards", *TESTED, "--explain"):
            self.assertIn("cannot be drawn again", self.cli(*command, code=2).stderr)

    def test_seeded_rounds_void_the_epsilon_of_a_resumed_run(self):
        for first, holds in ([SEEDED], False), ([], True):
            (self.folder / "run.ckpt").unlink(missing_ok=True)
            self.cli("run", "wards", *TESTED, *first, "--checkpoint=run.ckpt")
            report = self.json("run", "wards", *PRIVATE, "--set=stop.rounds=4", "--resume=run.ckpt")
            self.assertEqual((report["rounds"], report["epsilon"] is not None, report["spec"]["data"]["test"]), (4, holds, 0.2))
            self.assertEqual(any("came from the seed" in notice for notice in report.get("notices", [])), not holds)

    def test_no_private_row_becomes_a_public_test_row_unasked(self):
        self.assertIn("data.test", self.cli("run", "wards", *PRIVATE, code=2).stderr)
        self.assertNotIn("test", self.json("run", "wards", "--set=stop.rounds=1")["spec"]["data"])
        self.assertEqual(self.json("run", "wards", *PRIVATE, "--set=data.test_path=public.csv")["data"]["train"], 600)
        (self.folder / "public.csv").rename(self.folder / "wards/test.csv")
        self.assertEqual(self.json("run", "wards", *PRIVATE)["data"]["train"], 600)

    def host(self, budget, noise, *options, rounds=10, **algorithm):
        self.write("run.json", json.dumps({
            "workers": 3, "batch": 16, "model": {"kind": "logistic"}, "algorithm": {"kind": "federated", **algorithm}, "evaluate_every": 1,
            "data": {"kind": "csv", "path": "wards/east.csv", "test_path": "public.csv"}, "stop": {"rounds": rounds},
            "privacy": {"kind": "dp", "max_epsilon": budget, "delta": 1e-5, "noise_multiplier": noise}}))
        host = Host(self, "run.json", *options)
        self.machines = [host.join("--quiet", f"--name={name}", f"--data=wards/{name}.csv") for name in ("east", "north", "south")]
        return host

    def test_a_machine_is_one_client_by_default_and_also_resumes_as_one(self):
        report = self.host(30, 4, "--checkpoint=run.ckpt").finish()
        self.assertEqual([report["spec"]["algorithm"][key] for key in ("clients", "fraction")], [3, 1])
        self.assertEqual((report["privacy"]["machine_clients"], report["privacy"]["machine_epsilon"]), (1, report["epsilon"]))
        resumed = self.host(30, 4, "--resume=run.ckpt", rounds=12).finish()
        self.assertEqual((resumed["rounds"], resumed["privacy"]["machine_clients"]), (12, 1))

    def test_the_budget_limits_a_machine_with_several_clients(self):
        report = self.host(3, 8, rounds=1000, clients=6, fraction=1).finish()
        # Two clients with all of them sampled are one client with half the noise.
        alone = self.json("run", "run.json", "--set=run_on=simulated", "--set=privacy.noise_multiplier=4")
        self.assertEqual((report["status"], report["rounds"]), ("finished", alone["rounds"]))
        self.assertAlmostEqual(report["privacy"]["machine_epsilon"], alone["epsilon"])
        host = self.host(3, 2, clients=100)
        host.finish(code=2)
        self.assertIn("Set algorithm.clients to 3", host.output)

    def test_the_budget_holds_when_a_machine_takes_over_a_client(self):
        host = self.host(2, 1000, rounds=10**6)
        host.wait_for("^step +[1-9]")
        self.machines[1].kill()
        first = int(host.wait_for(r"continuing from step (\d+) with 2 workers")[1])
        while int(host.wait_for(r"^step +(\d+)")[1]) < first:  # The evaluation of an earlier round may still arrive.
            pass
        host.process.send_signal(2)
        host.process.communicate(timeout=100)
        report = json.loads((self.folder / "report.json").read_text())
        self.assertEqual(report["privacy"]["machine_clients"], 2)
        self.assertLessEqual(report["privacy"]["machine_epsilon"], 2)


if __name__ == "__main__":
    unittest.main()
