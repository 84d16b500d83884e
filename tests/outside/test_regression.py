"""A numeric label is learnt as NumPy and PyTorch would learn it, and every result is in the label's units."""
import json
import shutil
import subprocess
import sys
import unittest

import numpy
import torch
from command_line import ROOT, CommandLineTest
from depth import sample
from torch import nn

sys.path.insert(0, str(ROOT / "resources/python"))
from rondo.models import convert, load_weights, tensor_file  # noqa: E402

ROWS = 240
FEDERATED = {"kind": "federated", "clients": 4, "fraction": 1}
PRIVATE = {"kind": "dp", "secure_mode": False}


def flats(count, seed):
    draw = numpy.random.default_rng(seed)
    x = (draw.normal(size=(count, 3)) * [20, 0.5, 9] + [70, 3, 1990]).round(2)
    return x, (x @ [3000, -8000, 700] - 1e6 + draw.normal(0, 15000, count)).round(2)


class Regression(CommandLineTest):
    def setUp(self):
        super().setUp()
        (self.x, self.y), (self.test_x, self.test_y) = flats(ROWS, 1), flats(60, 2)
        self.table("train.csv", self.x, self.y)
        self.table("test.csv", self.test_x, self.test_y)

    def table(self, name, *columns, header="area,floor,year,price"):
        numpy.savetxt(self.folder / name, numpy.column_stack(columns), "%.12g", ",", header=header, comments="")

    def train(self, *options, code=0, data={}, **changes):
        self.write("run.json", json.dumps({
            "run_on": "simulated", "workers": 2, "batch": ROWS // 2, "model": {"kind": "least_squares"}, "stop": {"steps": 60},
            "data": data if "kind" in data else {"kind": "csv", "path": "train.csv", "test_path": "test.csv", **data},
            "optimizer": {"kind": "sgd", "learning_rate": 0.2}, **changes}))
        done = self.cli("run", "run.json", "--json", "--weights", "model.safetensors", *options, code=code)
        return done.stderr if code else json.loads(done.stdout)

    def predictions(self):
        return numpy.array([one["value"] for one in self.json("infer", "model.safetensors", "test.csv")["predictions"]])

    def weights(self):
        return torch.cat([tensor.flatten() for tensor in tensor_file.read(self.folder / "model.safetensors")[0].values()])

    def test_a_linear_model_reaches_lstsq(self):
        solution = numpy.linalg.lstsq(numpy.c_[self.x, numpy.ones(ROWS)], self.y, rcond=None)[0]
        exact = self.test_x @ solution[:3] + solution[3]
        error = numpy.mean((exact - self.test_y) ** 2)
        for kind, place in ("all_reduce", "processes"), ("parameter_server", "threads"), ("map_reduce", "simulated"):
            with self.subTest(kind):
                report = self.train(algorithm={"kind": kind}, run_on=place)
                numpy.testing.assert_allclose(self.predictions(), exact, rtol=1e-6)
                numpy.testing.assert_allclose([report["test_rmse"], report["test_r2"], report["exact_test_loss"]],
                                              [error ** 0.5, 1 - error / self.test_y.var(), error / self.y.var()], rtol=1e-5)
                self.assertIsNone(report["test_accuracy"])

    def test_strategies_give_the_weights_of_one_worker(self):
        common = {"model": {"kind": "mlp", "hidden": [8, 8]}, "stop": {"steps": 5}}
        self.train(algorithm={"kind": "single"}, workers=1, batch=ROWS, **common)
        alone = self.weights()
        for algorithm, batch in sample([({"kind": "pipeline", "micro_batches": 4}, ROWS), ({"kind": "zero", "stage": 3}, ROWS // 2),
                                        ({"kind": "tensor"}, ROWS), (FEDERATED, ROWS),
                                        ({"kind": "gossip", "graph": "full"}, ROWS // 2)], 3):
            with self.subTest(algorithm):
                self.train(algorithm=algorithm, batch=batch, **common)
                torch.testing.assert_close(self.weights(), alone)

    def test_a_converted_mlp_equals_pytorch_and_answers_in_units(self):
        torch.manual_seed(1)
        net = nn.Sequential(nn.Linear(3, 8), nn.Tanh(), nn.Linear(8, 1))
        model = json.loads(convert(net, torch.zeros(2, 3), self.folder).read_text())["model"]
        self.train(model=model, stop={"steps": 10})
        x, test = (torch.tensor((rows - self.x.mean(0)) / self.x.std(0)).float() for rows in (self.x, self.test_x))
        optimizer = torch.optim.SGD(net.parameters(), 0.2)
        for _ in range(10):
            optimizer.zero_grad()
            nn.MSELoss()(net(x)[:, 0], torch.tensor((self.y - self.y.mean()) / self.y.std()).float()).backward()
            optimizer.step()
        trained = nn.utils.parameters_to_vector(net.parameters())
        torch.testing.assert_close(self.weights(), trained)
        expected, raw = net(test)[:, 0].detach().numpy() * self.y.std() + self.y.mean(), torch.tensor(self.test_x).float()
        load_weights(net, self.folder / "model.safetensors")
        self.cli("export", "model.safetensors", "--to", "torch", "--out", "model.pt")
        for answers in self.predictions(), net(raw)[:, 0].detach(), torch.jit.load(self.folder / "model.pt")(raw)[:, 0].detach():
            numpy.testing.assert_allclose(answers, expected, rtol=1e-5)
        self.cli("export", "model.safetensors", "--to", "onnx", "--inputs", "preprocessed", "--out", "model.onnx")
        numpy.testing.assert_allclose(self.onnx_outputs(test.numpy()), expected, rtol=1e-5)
        convert(net, raw, self.folder)
        again = tensor_file.read(self.folder / "initial.safetensors")[0]
        torch.testing.assert_close(torch.cat([again["fc2.weight"][0], again["fc2.bias"]]), trained[-9:])

    def onnx_outputs(self, inputs):
        """In another process, because this one has stand-ins for OpenCV's libraries."""
        numpy.save(self.folder / "inputs.npy", inputs)
        code = ("import cv2, numpy; net = cv2.dnn.readNet('model.onnx'); net.setInput(numpy.load('inputs.npy')); "
                "print(net.forward().ravel().tolist())")
        return json.loads(subprocess.check_output([sys.executable, "-c", code], cwd=self.folder, env={}))

    def test_the_guess_and_what_overrides_it(self):
        few, some = numpy.arange(ROWS) % 8 / 2, numpy.arange(ROWS) % 40 / 4
        flipping = {"algorithm": FEDERATED, "attack": {"kind": "label_flip"}}
        for labels, data, others, classes in [
                (some, {}, {}, 0), (self.y.round(), {}, {}, 0), (few, {}, {}, 8), (4 * some, {}, {}, 40),
                (few, {"target": "number"}, {}, 0),
                (some, {"target": "class"}, {}, 40), (some, {"label": "price in 4 ranges"}, {}, 4), (some, {}, flipping, 40)]:
            with self.subTest(data=data, others=others, classes=classes):
                self.table("train.csv", self.x, labels)
                self.write("run.json", json.dumps({"data": {"kind": "csv", "path": "train.csv", **data}, "stop": {"steps": 1}, **others}))
                schema = self.json("predict", "run.json")["data"]
                self.assertEqual((len(schema["classes"]), "target" in schema), (classes, classes == 0))
                self.assertEqual("chose regression" in " ".join(schema["notes"]), classes == 0 and not data)

    def test_a_last_column_of_decimals_is_offered_as_the_label(self):
        self.table("patients.csv", numpy.arange(ROWS) % 2, self.x[:, 1:], self.y, header="smoker,floor,born,pressure")
        warnings = self.json("predict", "patients.csv")["data"]["warnings"]
        self.assertRegex(" ".join(warnings), "assumed to be smoker.* such as pressure")

    def test_what_needs_classes_is_refused(self):
        self.train()
        self.assertIn("regression", self.cli("quantize", "model.safetensors", code=2).stderr)
        shutil.copy(self.folder / "model.safetensors", self.folder / "teacher.safetensors")
        bounded = json.loads(convert(nn.Sequential(nn.Linear(3, 1), nn.Sigmoid()), torch.zeros(2, 3), self.folder).read_text())["model"]
        for changes in ({"algorithm": FEDERATED, "attack": {"kind": "label_flip"}}, {"distill": {"teacher": "teacher.safetensors"}},
                        {"model": bounded}, {"data": {"target": "number", "label": "price in 4 ranges"}}):
            self.assertIn("regression", self.train(code=2, **changes))

    def test_the_scale_comes_from_the_training_rows_unless_they_are_private(self):
        numpy.savez(self.folder / "flats.npz", x_train=self.x, y_train=self.y, x_test=self.test_x, y_test=self.test_y[:, None])
        for data in {}, {"kind": "npy", "path": "flats.npz", "standardise": True}:
            for privacy, labels in ({"kind": "none"}, self.y), (PRIVATE, self.test_y):
                report = self.train(data=data, algorithm=FEDERATED, privacy=privacy, stop={"rounds": 1})
                target = report["data"]["target"]
                numpy.testing.assert_allclose([target["mean"], target["std"]], [labels.mean(), labels.std()])
                deciles = numpy.quantile(labels, numpy.arange(1, 10) / 10, method="higher")
                numpy.testing.assert_allclose(target["deciles"], deciles, atol=numpy.ptp(deciles) / 100)
                self.assertEqual("exact_test_loss" in report, privacy != PRIVATE)

    def test_clients_are_split_by_decile_and_scored_by_rmse(self):
        self.table("dry.csv", self.x, numpy.maximum(0, self.y - numpy.median(self.y)))
        skewed = self.train(data={"path": "dry.csv"}, algorithm={**FEDERATED, "clients": 10}, split={"kind": "labels", "per_worker": 1})
        self.assertGreater(skewed["data_skew"]["labels"], 0.8)
        for name, x, y in ("train.csv", self.x, self.y), ("test.csv", self.test_x, self.test_y):
            self.table(name, numpy.arange(len(y)) % 4, x, y, header="town,area,floor,year,price")
        report = self.train(algorithm={**FEDERATED, "baselines": True}, split={"kind": "column", "column": "town"}, batch=ROWS)
        errors = ((self.predictions() - self.test_y) ** 2).reshape(-1, 4).mean(0) ** 0.5
        for key in "test_rmse", "pooled_rmse":
            numpy.testing.assert_allclose([client[key] for client in report["clients"]], errors, rtol=1e-4)

    def test_it_stops_resumes_branches_and_is_explained_by_r2(self):
        slow = {"optimizer": {"kind": "sgd", "learning_rate": 0.004}, "evaluate_every": 5}
        whole = self.train("--record", "run.rondo", **slow)
        part = self.train("--checkpoint", "saved", stop={"steps": 60, "accuracy": whole["history"][-3]["test_r2"]}, **slow)
        self.assertEqual(part["steps"], 50)
        self.assertEqual(self.train("--resume", "saved", **slow)["history"], whole["history"])
        self.assertEqual(self.json("branch", "run.rondo", "--at", 20)["test_rmse"], whole["test_rmse"])
        self.cli("export", "run.rondo", "--to", "csv", "--out", "curve.csv")
        self.assertAlmostEqual(numpy.genfromtxt(self.folder / "curve.csv", delimiter=",", names=True)["test_r2"][-1], whole["test_r2"])
        for command in ("replay", "run.rondo"), ("run", "run.json", "--sweep", "seed=1,2"), ("run", "run.json", "--explain"):
            done = self.cli(*command)
            self.assertNotIn("accura", (done.stdout + done.stderr).lower())
        self.assertRegex(done.stdout, r"costs 0\.\d+ of R²")
        self.assertRegex(done.stdout, r"A learning rate of .* 0\.9\d\d .*--set optimizer.learning_rate")

    def test_earlier_files_keep_their_classes(self):
        """Their settings have no data.target."""
        shutil.copytree(ROOT / "tests/outside/released/decimal_classes", self.folder, dirs_exist_ok=True)
        for options in ("--resume", "rain.checkpoint"), ("--set", "model.start_from=rain.checkpoint"):
            self.assertEqual(len(self.json("run", "rain.json", *options)["data"]["classes"]), 12)
        named = self.json("run", "rain.json", "--resume", "rain.checkpoint", "--set", "data.target=class")
        self.assertEqual(len(named["data"]["classes"]), 12)
        self.assertIn("accuracy", self.json("infer", "rain.checkpoint", "rain.csv"))
        self.assertIn("test_r2", self.json("run", "rain.json"))


if __name__ == "__main__":
    unittest.main()
