"""Every model, optimiser and supported strategy learns on the GPU what it learns on the CPU, and the GPU repeats its bits."""
import tempfile
import unittest
from pathlib import Path

from trainers import (ADAM, FEDAVG, FEDSGD, IS_STAND_IN, RING, TRAINER, Runner, TrainerTest, distance, header_of, settings_with,
                      weights_in)

CUDA, CPU = {"device": "cuda"}, {"device": "cpu"}
TOLERANCE = 1e-3
TOLERANCE_WITH_KINKS = 3e-2
EVERY_LAYER = ["conv 8 3x3 same", "norm group 2", "gelu", "branch", "conv 8 3x3 same groups 4 no bias", "norm batch", "silu", "add",
               "pool 2", "dropout 0.3 channels", "branch", "conv 12 1x3 same stride 2", "leaky relu 0.1", "shortcut",
               "conv 12 1x1 stride 2", "add", "relu6", "adaptive pool 7", "adaptive avgpool 1", "flatten", "linear 16", "norm layer",
               "sigmoid"]
MODELS = {
    **{kind: {"model": {"kind": kind}} for kind in ("logistic", "mlp", "cnn", "lenet", "least_squares", "small_cnn", "resnet20")},
    **{f"lenet with {norm} norm": {"model": {"kind": "lenet", "norm": norm}} for norm in ("batch", "group")},
    "transformer": {"model": {"kind": "transformer", "width": 16}, "data": {"kind": "sequences", "train": 80, "test": 40}},
    "every layer": {"model.layers": EVERY_LAYER},
    "regression": {"model": {"kind": "mlp", "hidden": [8]}, "data": {"kind": "linear", "train": 80, "test": 40}},
    "sigmoid output": {"model": {"kind": "layers", "output": "sigmoid"}, "data": {"kind": "moons", "train": 80, "test": 40}},
}
SETTINGS = {
    "momentum": {"optimizer.momentum": 0.9},
    "weight decay": {"optimizer.weight_decay": 0.2},
    "adam": ADAM,
    "nesterov": {"optimizer": {"kind": "nesterov", "learning_rate": 0.05}},
    "clipping": {"optimizer.clip_norm": 0.2},
    "schedule": {"optimizer.warmup_steps": 2, "optimizer.schedule": "cosine"},
    "accumulation": {"accumulation": 2},
    "augmentation": {"data.random_crop": 3, "data.random_flip": True},
    "normalisation": {"data.mean": [0.9], "data.std": [0.1]},
    "frozen layer": {"model.frozen": 1},
}
STRATEGIES = {
    "no overlap": (RING, {"algorithm.overlap": False, "algorithm.average": False}),
    "small buckets on threads": (RING, {"algorithm.bucket_mb": 0.001, "run_on": "threads"}),
    "a worker without samples": (RING, {"data.train": 16}),
    "a batch of one": (RING, {"batch": 1}),
    "compression": (RING, {"compression": {"kind": "random_mask", "density": 0.5}}),
    "batch by speed": (RING, {"model.layers": ["linear 16", "tanh"]},
                       {"batch_split": "speed", "cluster.overrides": [{"worker": 1, "speed": 0.3}]}),
    "parameter server": (RING, {"algorithm": {"kind": "parameter_server"}}),
    "asynchronous server": (RING, {"algorithm": {"kind": "parameter_server", "mode": "async"}}),
    "gossip": (RING, {"algorithm": {"kind": "gossip", "graph": "line"}}),
    "local SGD": (RING, {"algorithm": {"kind": "local_sgd", "period": 3}}),
    "map-reduce": (RING, {"algorithm": {"kind": "map_reduce", "task_failure": 0.3}}),
    "poisoned worker": (RING, {"algorithm": {"kind": "parameter_server"}, "attack": {"kind": "label_flip", "fraction": 0.4}}),
    "lost step": ({}, {"faults": [{"kind": "restart", "worker": 0, "at_step": 3, "for_seconds": 0.1}]}),
    "FedProx": (FEDAVG, {"algorithm.proximal_mu": 2}),
    "SCAFFOLD": (FEDAVG, {"algorithm.correction": "scaffold"}),
    "FedNova": (FEDAVG, {"algorithm.correction": "fednova", "split.quantity_skew": 1}),
    "clients ahead of one worker": (FEDAVG, {"workers": 1, "algorithm.correction": "scaffold"}),
    "clients on threads": (FEDAVG, {"run_on": "threads", "algorithm.local_steps": 5}),
    "backdoor": (FEDAVG, {"attack": {"kind": "backdoor", "fraction": 0.5}}),
}


class SameResult(TrainerTest):
    @classmethod
    def setUpClass(cls):
        cls.runner = cls.enterClassContext(Runner(TRAINER, Path(cls.enterClassContext(tempfile.TemporaryDirectory()))))

    def train(self, *changes):
        return self.runner.train(settings_with(*changes))

    def compare(self, *changes, tolerance=TOLERANCE):
        """Returns both reports."""
        gpu, cpu = self.train(*changes, CUDA), self.train(*changes, CPU)
        self.assertEqual((gpu["device"], cpu["device"]), ("cuda", "cpu"))
        self.assertLess(distance(gpu, cpu), tolerance)
        for found, expected in zip(gpu["history"], cpu["history"], strict=True):
            for loss in "train_loss", "test_loss":
                self.assertAlmostEqual(found[loss] / expected[loss], 1, delta=tolerance)
        if cpu["spec"]["run_on"] != "threads":
            self.assertEqual(gpu["seconds"], cpu["seconds"])
        return gpu, cpu

    def test_models(self):
        for name, model in MODELS.items():
            with self.subTest(name):
                self.compare(model, {"batch": 4, "stop.steps": 4, "optimizer.learning_rate": 0.003}, tolerance=TOLERANCE_WITH_KINKS)

    def test_check_accepts_a_model_that_amplifies_rounding(self):
        deep = ["conv 24 1x1 no bias", "norm batch", "relu"] * 50 + ["adaptive avgpool 1"]
        self.assertEqual(self.train(CUDA, {"model.layers": ["avgpool 7", *deep], "stop.steps": 1})["device"], "cuda")

    def test_settings(self):
        teacher = {"distill": {"teacher": self.train(CPU, {"seed": 1, "stop.steps": 30})["file"], "weight": 0.8}}
        for role, strategy in {"single": {}, "ring": RING, "FedAvg": FEDAVG, "FedSGD": FEDSGD}.items():
            _, plain = self.compare(strategy)
            for name, setting in (SETTINGS | {"distillation": teacher}).items():
                with self.subTest(role=role, setting=name):
                    _, cpu = self.compare(strategy, setting)
                    self.assertGreater(distance(plain, cpu), 10 * TOLERANCE, "ignoring this setting would go unnoticed")

    def test_strategies(self):
        for name, changes in STRATEGIES.items():
            with self.subTest(name):
                self.compare(*changes)

    def test_baselines(self):
        gpu, cpu = self.compare(FEDAVG, {"algorithm.baselines": True, "data.test": 400})
        for found, expected in zip(gpu["clients"], cpu["clients"], strict=True):
            scores = [key for key in expected if key.endswith("accuracy")]
            self.assertGreaterEqual(len(scores), 4, expected)
            for key in scores:
                self.assertAlmostEqual(found[key], expected[key], delta=0.02)

    def test_many_batch_sizes_and_workers(self):
        clients = {"kind": "large_batch", "clients": 200, "fraction": 1}
        self.compare(FEDSGD, {"workers": 1, "run_on": "threads", "batch": 400, "data.train": 8000, "split.quantity_skew": 0.8,
                              "algorithm": clients, "stop": {"rounds": 2}})
        self.compare(RING, {"workers": 20, "batch": 2, "run_on": "threads", "stop.steps": 4})

    def test_same_bits_again_and_in_every_place(self):
        convolutions = {"model": {"kind": "resnet20"}, "batch": 2, "data.test": 4, "stop.steps": 3}
        for name, changes in {"single": [ADAM], "ring": [RING], "FedAvg": [FEDAVG], "ResNet-20": [convolutions]}.items():
            with self.subTest(name):
                places = "simulated", "simulated", "threads", "processes"
                self.assertEqual(len({self.train(*changes, CUDA, {"run_on": place})["weights_sha256"] for place in places}), 1)

    def test_real_run_has_its_phases(self):
        for strategy in {}, RING, FEDAVG:
            phases = self.train(strategy, CUDA, {"run_on": "threads"})["phases"]["0"]
            self.assertLessEqual({"load", "forward", "backward_input", "update"}, {name for name in phases if phases[name] > 0})


class Files(TrainerTest):
    def test_resumed_run_has_the_same_bits(self):
        for name, changes, stop in ("Adam on the GPU", ADAM, "steps"), ("ring", RING, "steps"), ("FedAvg", FEDAVG, "rounds"):
            with self.subTest(name):
                file = self.file_with(changes, CUDA, {"stop": {stop: 6}})
                whole = self.report_of("run", file)
                self.call("run", file, "--set", f"stop.{stop}=3", "--checkpoint", f"{name}.ckpt")
                self.assertEqual(self.report_of("run", file, "--resume", f"{name}.ckpt")["weights_sha256"], whole["weights_sha256"])

    def test_checkpoint_resumes_on_the_other_device(self):
        file = self.file_with(ADAM)
        whole = self.report_of("run", file, "--set", "device=cpu", "--weights", "whole.safetensors")
        whole["weights"] = weights_in(self.folder / "whole.safetensors")
        for first, second in ("cuda", "cpu"), ("cpu", "cuda"):
            began = self.report_of("run", file, "--set", f"device={first}", "--set", "stop.steps=4", "--checkpoint", f"{first}.ckpt")
            stored = header_of(self.folder / f"{first}.ckpt")[0]["__metadata__"]
            self.assertEqual((stored["device"], stored["libtorch"]), (first, began["libtorch"]))
            self.assertRegex(began["libtorch"], r"^\d+\.\d+\.\d+$")
            ended = self.report_of("run", file, "--set", f"device={second}", "--resume", f"{first}.ckpt",
                                   "--weights", f"{second}.safetensors")
            self.assertEqual(ended["device"], second)
            self.assertLess(distance({"weights": weights_in(self.folder / f"{second}.safetensors")}, whole), TOLERANCE)

    def test_branch_repeats_its_parent(self):
        parent = self.report_of("run", self.file_with(CUDA, {"optimizer.momentum": 0.9}), "--record", "run.rondo")
        branch = self.report_of("branch", "run.rondo", "--at", 5)
        self.assertEqual((branch["device"], branch["weights_sha256"]), ("cuda", parent["weights_sha256"]))

    def test_model_is_exported(self):
        for name, beginning in ("model.pt", b"PK"), ("model.onnx", b"\x08"):
            self.call("run", self.file_with(CUDA), "--weights", name)
            self.assertTrue((self.folder / name).read_bytes().startswith(beginning))


@unittest.skipUnless(IS_STAND_IN, "only the stand-in can be made to fail")
class FaultyGpu(TrainerTest):
    def test_wrong_gpu_trains_nothing_and_keeps_the_checkpoint(self):
        file = self.file_with(CUDA)
        self.call("run", file, "--set", "stop.steps=4", "--checkpoint", "run.ckpt")
        saved = (self.folder / "run.ckpt").read_bytes()
        refused = self.call("run", file, "--resume", "run.ckpt", "--checkpoint", "run.ckpt", code=1, STAND_IN_IS_WRONG="1")
        self.assertRegex(refused.stderr, "failed its check.*device to cpu")
        self.assertEqual((self.folder / "run.ckpt").read_bytes(), saved)

    def test_full_memory_is_named_and_keeps_the_checkpoint(self):
        for place in "simulated", "threads", "processes":
            with self.subTest(place):
                file, saved = self.file_with(CUDA, {"run_on": place, "stop.steps": 10 ** 8}), self.folder / f"{place}.ckpt"
                failed = self.report_of("run", file, "--checkpoint", saved, "--checkpoint-every", 2, code=1,
                                        STAND_IN_FULL_AFTER=str(saved))
                self.assertIn("the GPU has run out of memory", failed["error"])
                steps = failed["steps"] + 2
                resumed = self.report_of("run", file, "--resume", saved, "--set", f"stop.steps={steps}", "--set", "device=cpu")
                self.assertEqual((resumed["status"], resumed["steps"], resumed["resumed"]), ("finished", steps, True))


if __name__ == "__main__":
    unittest.main()
