"""Scripted phones against a real host: test_phone_rounds.py BUILD [unittest's arguments]"""
import asyncio
import gzip
import json
import os
import subprocess
import sys
import unittest
from pathlib import Path

import numpy

from depth import exhaustive_only
from phones import Host, Phone
from teacher import Teacher, wait_for
from voters import join

BUILD = Path(sys.argv.pop(1)).resolve()
ROOT = Path(__file__).resolve().parents[2]
MNIST = ROOT.parent / "shared/data/mnist-10k"
PLAIN_AVERAGE = {"algorithm.server": {"kind": "average"}}
PATIENT = ("--deadline-seconds", "100")
os.environ["no_proxy"] = "127.0.0.1"


def mnist_shares(phones):
    """For each phone, five pooled images of each of three digits."""
    pixels, labels = (numpy.frombuffer(gzip.decompress((MNIST / name).read_bytes()), numpy.uint8, offset=offset)
                      for name, offset in (("train-images-idx3-ubyte.gz", 16), ("train-labels-idx1-ubyte.gz", 8)))
    inputs = pixels.reshape(-1, 14, 2, 14, 2).max((2, 4)).reshape(-1, 196) / numpy.float32(255)
    unused = [iter(numpy.flatnonzero(labels == digit)) for digit in range(10)]
    shares = [[next(unused[(3 * phone + i) % 10]) for i in range(3) for _ in range(5)] for phone in range(phones)]
    return [(inputs[share], labels[share]) for share in shares]


def trained(task, model, share, random):
    """The update of plain SGD on a model with one hidden layer."""
    inputs, hidden, classes = task["widths"]
    weights = model["weights"].copy()
    first, first_bias, second, second_bias = numpy.split(weights, numpy.cumsum([inputs * hidden, hidden, hidden * classes]))
    first, second = first.reshape(hidden, inputs), second.reshape(classes, hidden)
    for _ in range(task["epochs"]):
        for batch in numpy.split(random.permutation(15), range(task["batch"], 15, task["batch"])):
            x, active = share[0][batch], numpy.maximum(share[0][batch] @ first.T + first_bias, 0)
            logits = active @ second.T + second_bias
            odds = numpy.exp(logits - logits.max(1, keepdims=True))
            error = (odds / odds.sum(1, keepdims=True) - numpy.eye(classes)[share[1][batch]]) * model["rate"] / len(batch)
            below = error @ second * (active > 0)
            second -= error.T @ active
            second_bias -= error.sum(0)
            first -= below.T @ x
            first_bias -= below.sum(0)
    return weights - model["weights"]


def accuracies(report):
    return {point["step"]: point["test_accuracy"] for point in report["history"]}


class FromTheCommandLine(unittest.IsolatedAsyncioTestCase):
    def setUp(self):
        self.sockets = []

    async def asyncSetUp(self):
        asyncio.get_running_loop().set_debug(False)

    async def asyncTearDown(self):
        await asyncio.gather(*(phone.socket.close() for phone in self.sockets))

    async def start(self, phones, *options, **settings):
        self.host = Host(BUILD, "--min-phones", str(phones), *options, **settings)
        self.addCleanup(self.host.kill)
        self.sockets = await asyncio.gather(*(Phone(number).connect(self.host.port) for number in range(phones)))
        return self.sockets

    async def learn_mnist(self, leavers, minimum=0.8, test_set="MNIST"):
        """The leavers lose their connection in round 8, and return in round 18."""
        if not MNIST.exists():
            self.skipTest(f"{MNIST} is missing")
        shares, may_return = mnist_shares(30), asyncio.Event()

        async def take_part(phone):
            random = numpy.random.default_rng(phone.number)
            while model := await phone.asked():
                if model["round"] == 8 and phone.number in leavers:
                    phone.socket.transport.abort()
                    await may_return.wait()
                    await phone.connect(self.host.port)
                    continue
                if model["round"] == 18:
                    may_return.set()
                    await asyncio.to_thread(wait_for, lambda: not any(one.socket.close_code for one in self.sockets), "the leavers")
                await phone.answer(model, trained(phone.task, model, shares[phone.number], random))

        settings = {"data": {"kind": "idx", "path": str(MNIST)}} if test_set == "MNIST" else {}
        phones = await self.start(30, *PATIENT, stop={"rounds": 30}, **settings)
        report, *_ = await asyncio.gather(self.host.report(), *map(take_part, phones))
        print(f"{len(leavers)} leavers: {accuracies(report)[30]:.1%} on {test_set} in round 30", file=sys.stderr)
        self.assertGreaterEqual(accuracies(report)[30], minimum)
        return [client["counted"] for client in report["clients"]]

    @exhaustive_only
    async def test_thirty_phones_learn_mnist(self):
        self.assertEqual(await self.learn_mnist(()), [30] * 30)

    @exhaustive_only
    async def test_thirty_phones_learn_mnist_while_a_third_leave_and_return(self):
        counted = sorted(await self.learn_mnist(range(10)))
        self.assertEqual(counted[10:], [30] * 20)
        self.assertTrue(all(7 < rounds < 20 for rounds in counted[:10]), counted)

    @exhaustive_only
    async def test_handwriting_carries_over_to_the_built_in_digits(self):
        await self.learn_mnist((), minimum=0.65, test_set="the built-in digits")

    async def test_bad_updates_are_dropped_with_a_reason_and_change_nothing(self):
        good, bad = await self.start(2, *PATIENT, stop={"rounds": 7}, **PLAIN_AVERAGE)
        first = stale = await bad.asked()
        ones = numpy.ones_like(first["weights"])

        async def dropped(why, model, update, **fields):
            await bad.answer(model, update, **fields)
            self.assertIn(why, (await bad.until("update_dropped"))["why"])

        await bad.answer(first, ones / 64)
        await dropped("already answered", first, ones)
        cases = [("NaN", ones * numpy.nan, {}), ("NaN", ones, {"loss": numpy.inf}), ("above one million", ones * 1e30, {}),
                 ("size", ones[1:], {}), ("no samples", ones, {"samples": 0})]
        for why, update, fields in cases:
            await good.answer(await good.asked(), ones / 64)
            model = await bad.asked()
            await dropped("round has ended", stale, ones)
            await dropped(why, stale := model, update, **fields)
            await asyncio.sleep(0.4)  # Dropped updates count towards a browser's rate.
        await good.answer(await good.asked(), ones / 64)
        numpy.testing.assert_allclose((await bad.asked())["weights"], first["weights"] + 6 / 64, atol=1e-6)

    @exhaustive_only
    async def test_an_oversized_update_ends_only_its_own_connection(self):
        good, bad = await self.start(2, *PATIENT, stop={"rounds": 2})
        await bad.answer(await bad.asked(), numpy.zeros(70_000))
        await bad.socket.wait_closed()
        self.assertEqual(bad.socket.close_code, 1009)
        while model := await good.asked():
            await good.answer(model, 0 * model["weights"])
        self.assertEqual((await self.host.report())["status"], "finished")

    @exhaustive_only
    async def test_a_phone_cannot_outweigh_another_by_claiming_samples(self):
        modest, boastful = await self.start(2, *PATIENT, **PLAIN_AVERAGE)
        before = await modest.asked()
        await modest.answer(before, 0 * before["weights"])
        await boastful.answer(await boastful.asked(), 0 * before["weights"] + 0.25, samples=10**9)
        numpy.testing.assert_allclose((await modest.asked())["weights"], before["weights"] + 0.125, atol=1e-6)

    async def test_the_median_applies_to_phones(self):
        phones = await self.start(3, *PATIENT, defence={"kind": "median"}, **PLAIN_AVERAGE)
        for phone, value in zip(phones, (0.25, 0.5, -1000)):
            before = await phone.asked()
            await phone.answer(before, 0 * before["weights"] + value)
        numpy.testing.assert_allclose((await phones[0].asked())["weights"], before["weights"] + 0.25, atol=1e-6)

    @exhaustive_only
    async def test_a_silent_phone_misses_its_rounds_and_a_late_one_joins(self):
        awake, _ = await self.start(2, "--deadline-seconds", "0.5", stop={"rounds": 100_000})
        late = Phone(2)
        for _ in range(5):
            model = await awake.asked()
            await awake.answer(model, 0 * model["weights"])
        self.sockets = [*self.sockets, await late.connect(self.host.port, needs_digits=True)]
        self.assertGreaterEqual((await late.asked())["round"], 5)
        self.assertEqual((late.invitation["digits"], late.task["widths"]), ([0, 1, 2], [196, 32, 10]))

    @exhaustive_only
    async def test_a_rehearsal_with_noise_reports_no_epsilon(self):
        privacy = {"kind": "dp", "clipping_norm": 1, "noise_multiplier": 1}
        await self.start(0, "--fill", stop={"rounds": 2}, privacy=privacy)
        report = await self.host.report()
        self.assertIsNone(report["privacy"].get("epsilon"))
        self.assertIn("no (ε, δ) guarantee", report["privacy"]["trust"])

    @exhaustive_only
    def test_settings_that_a_phone_cannot_follow_are_refused(self):
        for setting, why in (("optimizer.kind=adam", "plain SGD"), ("model.kind=lenet", "only linear layers"),
                             ("privacy.kind=secure_aggregation", "would protect nothing"), ("model.layers=linear 500, relu", "at most")):
            result = subprocess.run([f"{BUILD}/app/rondo-cli", "host", "phones", "--phones", "--listen", "127.0.0.1:0", "--set", setting],
                                    capture_output=True, text=True, timeout=100)
            self.assertEqual(result.returncode, 2, result.stderr)
            self.assertIn(why, result.stderr)


class FromTheWindow(unittest.IsolatedAsyncioTestCase):
    def setUp(self):
        self.teacher = Teacher(BUILD)
        self.addCleanup(self.teacher.kill)

    def invite(self, **settings):
        self.teacher.send("phones", **{"invited": True, "round_seconds": 0, "deadline_seconds": 100, **settings})

    def start(self, rounds, **settings):
        spec = json.loads((ROOT / "resources/runs/phones.json").read_text())
        self.teacher.send("start", spec=json.dumps({**spec, "stop": {"rounds": rounds}, **settings}), phones=True)

    async def test_without_an_invitation_a_browser_can_send_no_update(self):
        phone = Phone(0)
        phone.socket = await join(self.teacher.port)
        await phone.tell()
        await phone.answer({"ticket": 1}, numpy.zeros(6634))
        await phone.socket.wait_closed()
        self.assertIn(phone.socket.close_code, (1003, 1009))

    @exhaustive_only
    async def test_the_model_collapses_under_attack_and_learns_under_the_defence(self):
        """One phone holds each round open until the teacher's settings have arrived."""
        self.invite(simulated=True)
        phone = await Phone(0).connect(self.teacher.port, needs_digits=True)
        await phone.until("phones")
        for run, defence in enumerate(("none", "norm_clipping")):
            self.start(30, defence={"kind": defence})
            while model := await phone.asked():
                if (run, model["round"]) == (0, 15):
                    self.invite(simulated=True, attackers=3)
                    await phone.until("phones")
                await phone.answer(model, 0 * model["weights"], samples=1)
            wait_for(lambda: len(self.teacher.reports) > run, "the report")
        await phone.socket.close()
        attacked, defended = map(accuracies, self.teacher.reports)
        print(f"Before the attack {attacked[15]:.1%}, under it {attacked[30]:.1%}, with the defence {defended[30]:.1%}", file=sys.stderr)
        self.assertGreater(attacked[15], attacked[30] + 0.3)
        self.assertGreater(defended[30], attacked[15] - 0.1)

    async def test_a_phones_update_is_never_inverted(self):
        self.invite()
        phone = await Phone(0).connect(self.teacher.port)
        self.start(2)
        model = await phone.asked()
        await phone.answer(model, 0 * model["weights"])
        await phone.asked()
        self.teacher.send("reconstruct", question=1, client=0)
        self.assertTrue(wait_for(lambda: "never reconstructs" in "".join(self.teacher.latest_blocks.copy()), "the refusal"))
        await phone.socket.close()

    @exhaustive_only
    async def test_only_as_many_volunteers_attack_as_are_invited(self):
        self.invite(attackers=1)
        phones = [await Phone(number).connect(self.teacher.port, volunteers=number > 0, needs_digits=True) for number in range(3)]
        for phone in phones:
            while "digits" not in await phone.until("phones"):
                pass
        self.start(1)
        for phone in phones:
            await phone.asked()
        self.assertEqual(sorted(phone.invitation["factor"] for phone in phones[1:]), [-10, 1])
        self.assertEqual(phones[0].invitation["factor"], 1)
        await asyncio.gather(*(phone.socket.close() for phone in phones))


if __name__ == "__main__":
    unittest.main()
