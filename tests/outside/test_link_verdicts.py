"""Drawn networks: the links that a verdict names, and their cost, are compared with runs that have faster links."""
import copy
import json
import os
import random
import re
import unittest

from command_line import CommandLineTest
from depth import EXHAUSTIVE

NAMES = "Alder Brook Cliff Dune Elm Fern Glen Heath Isle Juniper Knoll Larch".split()
SERVER = {"kind": "parameter_server"}
STRATEGIES = [*({"kind": "all_reduce", "collective": name} for name in ("ring", "tree", "halving_doubling", "hierarchical")),
              SERVER, {**SERVER, "servers": 2}, {**SERVER, "mode": "async"}, {**SERVER, "mode": "async", "shared_budget": True},
              {"kind": "federated", "fraction": 1}, {"kind": "gossip"}, {"kind": "local_sgd"}, {"kind": "zero"}, {"kind": "pipeline"}]
UNLIMITED = 1e5


def drawn_settings(draw, algorithm):
    sites = draw.randint(2, 4 if algorithm["kind"] == "pipeline" else 12)
    size = 1 if algorithm["kind"] == "pipeline" else draw.randint(1, 2)
    workers = list(range(sites * size))
    if algorithm.get("collective") != "hierarchical" and draw.random() < 0.5:
        draw.shuffle(workers)
    cluster = {"link": {"gbit_per_s": draw.choice([0.1, 1])},
               "sites": [{"name": name, "workers": workers[i * size:(i + 1) * size],
                          "gbit_per_s": draw.choice([3, 5, 8, 20, 50, 100]) / 1000,
                          **({"medium_gbit_per_s": draw.choice([5, 20, 100]) / 1000} if draw.random() < 0.2 else {})}
                         for i, name in enumerate(NAMES[:sites])]}
    if algorithm["kind"] in ("parameter_server", "federated"):
        cluster["server_link"] = {"gbit_per_s": draw.choice([0.02, 0.1, 1])}
    is_federated = algorithm["kind"] == "federated"
    return {"run_on": "simulated", "workers": len(workers), "batch": 32, "data": {"kind": "moons", "train": 1200, "test": 20},
            "model": {"kind": "mlp", "hidden": [48, 48, 48]}, "stop": {"rounds": 4} if is_federated else {"steps": 16}, "cluster": cluster,
            "algorithm": {**algorithm, "clients": len(workers)} if is_federated else algorithm}


def drawn_room(draw, algorithm):
    """One switch, where slow machines may hide the server's link or the medium."""
    settings = drawn_settings(draw, algorithm)
    workers = settings["workers"] = draw.randint(2, 4 if algorithm["kind"] == "pipeline" else 6)
    cluster = settings["cluster"] = {"link": {"gbit_per_s": 0.02}, "sites": [], "overrides": [
        {"worker": worker, **draw.choice([{"gbit_per_s": 0.02 / draw.uniform(1.5, 8)}] * 3 + [{"speed": draw.uniform(0.0002, 0.002)}])}
        for worker in draw.sample(range(workers), draw.randint(1, min(2, workers - 1)))]}
    if algorithm["kind"] in ("parameter_server", "federated"):
        cluster["server_link"] = {"gbit_per_s": draw.choice([0.01, 0.02, 0.02, 0.04])}
    else:
        cluster["medium_gbit_per_s"] = draw.choice([0.02, 0.04])
    if algorithm["kind"] == "federated":
        settings["algorithm"]["clients"] = workers
        cluster["clients_on_workers"] = draw.random() < 0.5
    return settings


def with_faster(settings, links, factor):
    """A link is a site's name, or a key of the cluster, and the key of its rate."""
    faster = copy.deepcopy(settings)
    places = {**faster["cluster"], **{site["name"]: site for site in faster["cluster"]["sites"]}}
    for place, key in links:
        places[place][key] = min(UNLIMITED, factor * places[place][key])
    return faster


def links_of(settings):
    cluster = settings["cluster"]
    return [*((site["name"], key) for site in cluster["sites"] for key in site if key.endswith("gbit_per_s")),
            *((key, "gbit_per_s") for key in ("server_link", "link") if key in cluster)]


def named_in(cause):
    """In the order of the sentence, which is that of the ranking."""
    return [(name or "server_link", "medium_gbit_per_s" if kind == "medium" else "gbit_per_s")
            for kind, name in re.findall(r"(uplink|medium) of ([A-Z]\w+)|server(?:'s|s') \S+\s\S+ link", cause)]


class LinkVerdicts(CommandLineTest):
    def run_with(self, settings, *options):
        self.write("run.json", json.dumps(settings))
        return self.json("run", "run.json", "--quiet", *options)

    def check(self, settings):
        """False if the verdict names no link by itself."""
        report = self.run_with(settings)
        found = report["bottleneck"]
        named = named_in(found["cause"])
        if not named or re.search(r"of \d+ sites", found["cause"]):
            return False

        def saved(links, factor):
            return 1 - self.run_with(with_faster(settings, links, factor))["seconds"] / report["seconds"]
        self.assertTrue(found["is_cost"], found["text"])
        self.assertAlmostEqual(found["fraction"], saved(named, 1e9), delta=0.03, msg=found["text"])
        enough = 0.4 * saved(links_of(settings), 2)
        self.assertGreater(saved(named, 2), enough - 0.005, found["text"])
        if len(named) > 1:
            for fewer in [named[:-1], *([link] for link in links_of(settings) if link[0] != "link")]:
                self.assertLess(saved(fewer, 2), enough + 0.005, f"{fewer} suffice, but: {found['text']}")
        return True

    def test_the_named_links_limit_the_run_and_cost_what_a_rerun_saves(self):
        draw, count, checked = random.Random(os.environ.get("RONDO_SEED", "1")), 100 if EXHAUSTIVE else len(STRATEGIES), 0
        for index in range(count):
            settings = drawn_settings(draw, STRATEGIES[index % len(STRATEGIES)])
            with self.subTest(index=index, algorithm=settings["algorithm"]):
                checked += self.check(settings)
        print(f"{checked} of {count} verdicts name their links one by one")
        self.assertGreater(checked, count / 2)

    def test_a_shared_link_is_not_blamed_for_time_that_a_slow_machine_hides(self):
        draw, blamed, checked = random.Random(os.environ.get("RONDO_SEED", "1")), [], 0
        rooms = [drawn_room(draw, algorithm) for algorithm in STRATEGIES * (10 if EXHAUSTIVE else 1)
                 if algorithm.get("collective") != "hierarchical"]
        # Two stragglers hide a part of what the server's link costs, and one slow link hides all of it.
        rooms.append({**drawn_room(draw, {"kind": "federated", "fraction": 1}), "workers": 6,
                      "algorithm": {"kind": "federated", "fraction": 1, "clients": 6}, "cluster": {
                          "link": {"gbit_per_s": 0.02}, "server_link": {"gbit_per_s": 0.02},
                          "overrides": [{"worker": worker, "speed": 0.0018} for worker in (0, 4)]}})
        for algorithm in SERVER, {"kind": "federated", "fraction": 1, "clients": 3}:
            rooms.append({**drawn_room(draw, algorithm), "workers": 3, "algorithm": algorithm, "cluster": {
                "link": {"gbit_per_s": 0.02}, "server_link": {"gbit_per_s": 0.02}, "overrides": [{"worker": 1, "gbit_per_s": 0.005}],
                "clients_on_workers": "clients" in algorithm}})
        for settings in rooms:
            report = self.run_with(settings)
            found, unlimited = report["bottleneck"], copy.deepcopy(settings)
            blamed.append(found["rank"])
            if not re.search("server|medium", found["cause"]) or re.search(r"(orker|lient|tage)s? \d", found["cause"]):
                continue
            unlimited["cluster"].update({"server_link": {"gbit_per_s": UNLIMITED}} if "server_link" in settings["cluster"]
                                        else {"medium_gbit_per_s": UNLIMITED})
            checked += 1
            with self.subTest(settings=json.dumps(settings)):
                self.assertAlmostEqual(found["fraction"], 1 - self.run_with(unlimited)["seconds"] / report["seconds"], delta=0.03,
                                       msg=found["text"])
        print(f"{checked} of {len(rooms)} verdicts name a shared link alone")
        self.assertGreater(checked, 0)
        self.assertEqual(blamed[-2:], [1, 1])

    def test_a_remedy_holds_if_the_workers_share_their_steps(self):
        draw = random.Random(2)
        for _ in range(3):
            settings = drawn_settings(draw, {**SERVER, "mode": "async", "shared_budget": True})
            before = self.run_with(settings)["seconds"]
            remedies = self.json("predict", "run.json")["remedies"]
            self.assertTrue(remedies)
            for remedy in remedies:
                after = self.run_with(settings, *(f"--set={one}" for one in remedy["set"]))["seconds"]
                self.assertAlmostEqual(before / after / remedy["speedup"], 1, delta=0.05, msg=remedy["text"])


if __name__ == "__main__":
    unittest.main()
