"""Watches differently shaped training loops on a simulated clock, each into a folder of its name: watched_loops.py NAME..."""
import os
import sys

import torch
from torch import nn
from torch.utils.data import DataLoader
from torch.utils.checkpoint import checkpoint

from watch_records import SECOND, watch

clock = watch.now() - 1000 * SECOND


def spend(seconds):
    """Heartbeats find the job at the caller's line."""
    global clock
    site = (__file__, sys._getframe(1).f_lineno)
    watch.site_of = lambda frame: site
    for _ in range(round(100 * seconds)):
        clock += SECOND // 100
        watch.current.beat(False)


class Net(nn.Linear):
    def __init__(self):
        super().__init__(4, 4)
        self.optimiser = torch.optim.SGD(self.parameters(), lr=0.01)

    def forward(self, batch):
        spend(0.13 * len(batch))  # forward
        output = super().forward(batch)
        if output.requires_grad:
            output.register_hook(lambda _: spend(0.05 * len(batch)))
        return output

    def loss(self, batch):
        return self(batch).square().mean()

    def update(self, loss):
        self.zero_grad()
        loss.backward()
        self.optimiser.step()


def batches(count=40, size=lambda number: 1):
    return DataLoader([torch.ones(size(number), 4) for number in range(count)], batch_size=None)


def plain(net):
    for batch in batches():
        net.update(net.loss(batch))


def early_fetch(net):
    source = iter(batches(41))
    batch = next(source)
    for _ in range(40):
        loss, batch = net.loss(batch), next(source)
        net.update(loss)


def gan(critic):
    generator = Net()
    for number, batch in enumerate(batches()):
        critic.update(critic.loss(batch))
        if number % 5 == 4:
            generator.update(critic.loss(generator(batch.repeat(2, 1))))


def accumulation(net):
    for number, batch in enumerate(batches(80)):
        net.loss(batch).backward()
        if number % 4 == 3:
            net.optimiser.step()
            net.zero_grad()


def validation(net):
    for _ in range(4):
        plain(net)
        with torch.no_grad():
            sum(map(net.loss, batches(30)))


def unequal_lengths(net):
    for batch in batches(size=lambda number: 8 if number % 6 == 5 else 1):
        net.update(net.loss(batch))


def rollouts(net):
    for _ in range(8):
        with torch.no_grad():
            experience = [net(torch.ones(1, 4)) for _ in range(10)]
        for batch in DataLoader(experience, batch_size=None):
            net.update(net.loss(batch))


def two_loaders(net):
    source, target = iter(batches()), iter(batches())
    for batch in source:
        net.update(net.loss(batch) + net.loss(next(target)))


def closure(net):
    for batch in batches():
        net.optimiser.step(lambda: net.loss(batch).backward())


def recomputation(net):
    for _ in range(40):
        net.update(checkpoint(net.loss, torch.ones(1, 4, requires_grad=True), use_reentrant=True))


def skipped_by_the_script(net):
    for number, batch in enumerate(batches(100)):
        loss = net.loss(batch) * (1 if number < 25 else torch.inf)
        net.zero_grad()
        loss.backward()
        if loss.isfinite():
            net.optimiser.step()


def skipped_by_the_scaler(net):
    """Before PyTorch 2.3, it is disabled on a CPU, so this gives it a scale and skips for it."""
    scaler = torch.amp.GradScaler("cpu") if hasattr(torch.amp, "GradScaler") else torch.cuda.amp.GradScaler(enabled=False)
    if not scaler.is_enabled():
        scaler._scale = torch.ones(())
    for number, batch in enumerate(batches(100)):
        net.zero_grad()
        scaler.scale(net.loss(batch) * (1 if number < 25 else torch.inf)).backward()
        if scaler.is_enabled() or number < 25:
            scaler.step(net.optimiser)
        scaler.update()


def outside_steps(net):
    spend(20)  # before
    plain(net)
    spend(30)  # after


watch.now, watch.TICK_SECONDS = lambda: clock, 3600
watch.hook_torch()
for name in sys.argv[1:]:
    os.mkdir(name)
    os.environ["RONDO_WATCH"] = name
    watch.start_watching(0, 1, False)
    watcher = watch.current
    globals()[name](Net())
    watch.stop_watching()
    watcher.has_exited.wait()
