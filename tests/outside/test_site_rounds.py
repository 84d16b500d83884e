"""Hierarchical FedAvg against a loop in PyTorch. Each client makes one step on all of its rows, so their order does not matter."""
import csv
import io
import json
import random
import sys
import unittest

import torch
from command_line import ROOT, CommandLineTest
from depth import sample

sys.path.insert(0, str(ROOT / "resources/python"))
from rondo.models import tensor_file  # noqa: E402

SIZES, RATE, MODEL_BYTES = (9, 30, 14, 5, 22, 17, 8, 40, 11), 0.5, 6 * 4
# With five workers, clients 4 and 9 would be on the switch. There is no client 9, and no worker 7.
SITES = [{"name": "north", "workers": [0, 3], "gbit_per_s": 1e-5}, {"name": "empty", "workers": [7]},
         {"name": "south", "workers": [1], "gbit_per_s": 2e-5}, {"name": "west", "workers": [2], "gbit_per_s": 4e-5}]
ADAM = {"kind": "adam", "learning_rate": 0.1, "beta1": 0.5, "beta2": 0.75, "tau": 0.01}


def rows_of(client):
    draw = random.Random(client)
    points = [(round(draw.gauss(client / 4, 1), 3), round(draw.gauss(0, 1), 3)) for _ in range(SIZES[client])]
    return [(a, b, "no" if a + draw.gauss(0, 0.5) > b * (client - 4) else "yes") for a, b in points]


def site_of(client):
    return next((site["name"] for site in SITES if client % 5 in site["workers"]), None)


def trained(model, client, classes):
    rows, model = rows_of(client), model.clone().requires_grad_()
    logits = torch.tensor([row[:2] for row in rows], dtype=torch.float64) @ model[:, :2].T + model[:, 2]
    torch.nn.functional.cross_entropy(logits, torch.tensor([classes.index(row[2]) for row in rows])).backward()
    return (model - RATE * model.grad).detach()


def hierarchical_fedavg(model, cohorts, period, classes, adam):
    """Returns the model, and how many models each site has sent."""
    first, second, sent = torch.zeros_like(model), torch.full_like(model, ADAM["tau"] ** 2), {}
    for start in range(0, len(cohorts), period):
        models, samples = {}, {}
        for cohort in cohorts[start:start + period]:
            for site in {site_of(client) for client in cohort}:
                own = [client for client in cohort if site_of(client) == site]
                total = sum(SIZES[client] for client in own)
                models[site] = sum(trained(models.get(site, model), client, classes) * SIZES[client] for client in own) / total
                samples[site] = samples.get(site, 0) + total
        change = sum(models[site] * samples[site] for site in models) / sum(samples.values()) - model
        if adam:
            first = ADAM["beta1"] * first + (1 - ADAM["beta1"]) * change
            second = ADAM["beta2"] * second + (1 - ADAM["beta2"]) * change ** 2
            change = ADAM["learning_rate"] * first / (second.sqrt() + ADAM["tau"])
        model = model + change
        sent = {site: sent.get(site, 0) + (site in models) for site in {*sent, *models}}
    return model, sent


class SiteRounds(CommandLineTest):
    def setUp(self):
        super().setUp()
        for client in range(len(SIZES)):
            for part in "train", "held":
                self.write(f"{part}/c{client}.csv", "a,b,label\n" + "".join(f"{a},{b},{label}\n" for a, b, label in rows_of(client)))

    def train(self, rounds, *options, code=0, **algorithm):
        settings = {"run_on": "simulated", "workers": 5, "batch": 64, "evaluate_every": 2, "stop": {"rounds": rounds},
                    "model": {"kind": "logistic"}, "optimizer": {"kind": "sgd", "learning_rate": RATE}, "cluster": {"sites": SITES},
                    "algorithm": {"kind": "federated", "clients": len(SIZES), "fraction": 1, "site_rounds": 3, **algorithm},
                    "data.standardise": False, "data.test_path": "held"}
        changes = [f"--set={key}={json.dumps(value)}" for key, value in settings.items()]
        done = self.cli("run", "train", *changes, "--weights", "end.safetensors", "--json", *options, code=code)
        if code:
            return done.stderr
        bias, weight = sorted(tensor_file.read(self.folder / "end.safetensors")[0].values(), key=torch.Tensor.dim)
        return json.loads(done.stdout), torch.column_stack([weight, bias]).double()

    def cohorts(self, rounds):
        spans = list(csv.DictReader(io.StringIO(self.cli("export", "run.rondo", "--to", "csv", "--table", "spans", "--out", "-").stdout)))
        steps = sorted({int(span["step"]) for span in spans})
        self.assertEqual(len(steps), rounds)
        return [sorted({int(span["rank"]) for span in spans if int(span["step"]) == step}) for step in steps]

    def test_the_weights_and_the_traffic_are_those_of_a_pytorch_loop(self):
        initial = self.train(1, "--set=optimizer.learning_rate=1e-30")[1]
        runs = [(7, 3, 0.25, True), (6, 3, 1, False), (5, 1, 0.5, True), (2, 10, 0.5, False), (9, 2, 0.12, False)]
        for rounds, period, fraction, adam in sample(runs, 3):
            with self.subTest(rounds=rounds, period=period, fraction=fraction):
                server = ADAM if adam else {"kind": "average"}
                report, model = self.train(rounds, "--record", "run.rondo", site_rounds=period, fraction=fraction, server=server)
                expected, sent = hierarchical_fedavg(initial, self.cohorts(rounds), period, report["data"]["classes"], adam)
                torch.testing.assert_close(model, expected, atol=1e-5, rtol=0)
                averages = -(-rounds // period)
                self.assertEqual(report["traffic"]["sites"], [
                    {"name": site["name"], "sent": MODEL_BYTES * sent.get(site["name"], 0),
                     "received": 0 if site["name"] == "empty" else MODEL_BYTES * averages} for site in SITES])
                evaluated = [entry["round"] for entry in report["history"]]
                self.assertTrue(all(each % period == 0 for each in evaluated[:-1]) and evaluated[-1] == rounds, evaluated)

    def test_one_site_round_is_fedavg(self):
        torch.testing.assert_close(self.train(4, site_rounds=1, fraction=0.5)[1], self.train(4, site_rounds=0, fraction=0.5)[1],
                                   atol=1e-6, rtol=0)

    def test_a_run_takes_the_time_of_its_exchanges_as_predicted(self):
        report, _ = self.train(7)
        # Three global averages, each with a download and an upload over the slowest uplink.
        self.assertAlmostEqual(report["seconds"] / (3 * 2 * MODEL_BYTES * 8 / 1e4), 1, delta=0.02)
        self.assertAlmostEqual(report["predicted"]["seconds"], report["seconds"])
        self.assertEqual(report["history"][-1]["seconds"], report["seconds"])
        self.assertEqual(report["history"][-1]["payload_bytes"], report["traffic"]["payload_bytes"])
        self.assertIn("north", report["bottleneck"]["text"])

    def test_resuming_is_exact(self):
        options = {"fraction": 0.25, "server": ADAM}
        whole, expected = self.train(8, **options)
        for rounds in sample([4, 3, 5, 1], 2):
            with self.subTest(rounds):
                self.train(rounds, "--checkpoint=half.ckpt", **options)
                report, model = self.train(8, "--resume=half.ckpt", **options)
                self.assertTrue(torch.equal(model, expected))
                for key in "seconds", "traffic", "history":
                    self.assertEqual(report[key], whole[key])

    def test_a_stored_checkpoint_resumes(self):
        stored = ROOT / "tests/outside/released/site_rounds.ckpt"
        torch.testing.assert_close(self.train(6, f"--resume={stored}")[1], self.train(6)[1], atol=1e-6, rtol=0)

    def test_other_sites_continue_from_the_global_average(self):
        _, stopped = self.train(4, "--checkpoint=half.ckpt")
        report, model = self.train(5, "--resume=half.ckpt", site_rounds=0)
        self.assertIn("global average", self.last.stderr)
        expected, _ = hierarchical_fedavg(stopped, [range(len(SIZES))], 1, report["data"]["classes"], False)
        torch.testing.assert_close(model, expected, atol=1e-5, rtol=0)

    def test_what_it_cannot_support_is_refused(self):
        for change, reason in {"run_on=threads": "only in a simulation", "algorithm.buffer=2": "a buffer",
                               "algorithm.correction=scaffold": "SCAFFOLD", "privacy.kind=secure_aggregation": "secure aggregation",
                               "defence.kind=median": "robust aggregation", "cluster.clients_on_workers=true": "no aggregators"}.items():
            self.assertRegex(self.train(2, f"--set={change}", code=2), f"algorithm.site_rounds: .*{reason}")


if __name__ == "__main__":
    unittest.main()
