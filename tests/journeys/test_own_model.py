"""From a PyTorch file to a pipeline of its layers. Usage: test_own_model.py BUILD"""
import unittest

from journey import Journey

SOURCE = """from torch import nn
open("executed", "w").close()


class Net(nn.Sequential):
    def __init__(self, activation=nn.ReLU):
        super().__init__(nn.Conv2d(1, 4, 4, 4), nn.BatchNorm2d(4), activation(), nn.Conv2d(4, 8, 3), nn.Flatten(),
                         nn.Dropout(0.1), nn.Linear(200, 32), nn.Tanh(), nn.Linear(32, 10))
"""


class OwnModel(Journey):
    def convert(self, expression):
        self.send("key", "ctrl+a")
        self.send("type", expression)
        self.send("key", "Return")

    def test_from_a_file_to_a_pipeline(self):
        (self.home / "net.py").write_text(SOURCE)
        self.start()
        self.click("New experiment")
        self.click("Model.*", "SummaryRow")
        self.click("From a PyTorch file…")
        self.choose_file("Open a PyTorch model", self.home / "net.py")
        self.find("The file runs with your rights.*1×28×28.", "ModelFileDialog")
        self.assertFalse((self.home / "executed").exists())
        self.convert("Net(nn.ELU)")
        self.find(r"Rondo cannot convert ELU \(2\).*", "ModelFileDialog")
        self.convert("Net")
        self.until(lambda: not self.widgets(path="ModelFileDialog"), "the conversion")
        self.click(".*", "PageHeader.*QToolButton")
        self.click("Pipeline.*", "StrategyTile")
        self.expected_problems = ["Batch normalisation uses the statistics of each micro-batch, so their number changes the result."]
        self.click("Run", "TopBar")
        self.until(lambda: self.state()["problems"] == self.expected_problems, "the warning about batch norm")
        self.find("Finished.*", "TopBar")
        report = self.replay(self.recordings()[-1])
        self.assertEqual((report["spec"]["algorithm"]["kind"], report["spec"]["model"]["layers"][1]), ("pipeline", "norm batch"))
        self.assertGreater(report["test_accuracy"], 0.6)


if __name__ == "__main__":
    unittest.main()
