"""After a worker is lost, reports and settings files still call the others by their numbers."""
import json
import unittest

from command_line import CommandLineTest

SITES = [{"name": "Alder", "workers": [0]}, {"name": "Brook", "workers": [1, 3]}, {"name": "Cliff", "workers": [2]}]
RUN = {"run_on": "simulated", "workers": 4, "batch": 8, "data": {"kind": "moons", "train": 400, "test": 50},
       "model": {"kind": "mlp", "hidden": [8]}, "stop": {"steps": 12}, "cluster": {"sites": SITES}}
KILL = {"kind": "kill", "worker": 1, "at_step": 2}


def slow(worker):
    return {"kind": "slow", "worker": worker, "at_step": 8, "factor": 2}


class LastingNumbers(CommandLineTest):
    def file(self, **changes):
        return self.write("run.json", json.dumps(RUN | changes))

    def assert_sites_follow_links(self, report, servers=()):
        """`servers` are in Cliff."""
        links = report["traffic"]["links"]
        for site, stated in zip(SITES, report["traffic"]["sites"], strict=True):
            inside = {*site["workers"], *(servers if site["name"] == "Cliff" else ())}
            for key, own, other in ("sent", "from", "to"), ("received", "to", "from"):
                crossing = sum(link["payload_bytes"] for link in links if link[own] in inside and link[other] not in inside)
                self.assertGreater(crossing, 0)
                self.assertEqual(stated[key], crossing, (site, key))

    def lose_worker_1(self, **changes):
        return self.json("run", self.file(run_on="processes", faults=[KILL], stop={"steps": 6}, **changes), "--checkpoint=lost.ckpt")

    def resume(self, file, *options):
        report = self.json("run", file, "--resume=lost.ckpt", *options)
        return report, [fault["worker"] for fault in report["faults"] if fault["kind"] == "slow"], " ".join(report["notices"])

    def test_sites_keep_their_traffic_through_kills_in_branches(self):
        for kind in "all_reduce", "parameter_server", "gossip":
            servers = [4] * (kind == "parameter_server")
            cluster = {"sites": SITES} | ({"server_site": "Cliff"} if servers else {})
            self.cli("run", self.file(algorithm={"kind": kind}, cluster=cluster), "--record=parent.rondo")
            for first, second in (0, 3), (3, 2), (2, 1):
                with self.subTest(kind=kind, killed=(first, second)):
                    branch = self.json("branch", "parent.rondo", "--at=4", "--kill", first, "--record=b.rondo")
                    self.assert_sites_follow_links(branch, servers)
                    self.assert_sites_follow_links(self.json("branch", "b.rondo", "--at=8", "--kill", second), servers)

    def test_the_original_file_resumes_with_its_survivors(self):
        self.assert_sites_follow_links(self.lose_worker_1())
        report, slowed, notices = self.resume(self.file(faults=[KILL, slow(2)]), "--set=workers=3")
        self.assertEqual(slowed, [2])
        self.assertIn("does not count them from 0, which would mean that its worker 1 is worker 2 and its worker 2 is worker 3", notices)
        self.assertIn("entries for worker 1 are left out", notices)
        self.assert_sites_follow_links(report)

    def test_a_file_may_name_the_last_survivor_and_edges(self):
        ring = {"kind": "gossip", "graph": "edges", "edges": [[0, 1], [1, 2], [2, 3], [3, 0]]}
        self.lose_worker_1(algorithm=ring)
        report, slowed, _ = self.resume(self.file(workers=3, algorithm=ring, faults=[slow(3)]))
        self.assertEqual(slowed, [3])
        self.assertEqual(report["spec"]["algorithm"]["edges"], [[1, 2], [2, 0]])

    def test_the_settings_of_a_report_run_by_themselves_and_resume(self):
        self.lose_worker_1()
        report = self.resume(self.file(workers=3, faults=[slow(3)]), "--checkpoint=later.ckpt")[0]
        own = self.write("own.json", json.dumps(report["spec"]))
        self.assertEqual(self.json("run", own)["status"], "finished")
        again = self.json("run", own, "--resume=later.ckpt", "--set=stop.steps=16")
        self.assertEqual(again["spec"]["cluster"]["sites"], report["spec"]["cluster"]["sites"])
        self.assertEqual({fault["worker"] for fault in again["faults"] if fault["kind"] == "slow"}, {3})
        self.assertIn("repeats the checkpoint's own", " ".join(again["notices"]))
        self.assert_sites_follow_links(again)


if __name__ == "__main__":
    unittest.main()
