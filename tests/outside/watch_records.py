"""Writes the records of an imagined job with the watcher's own writers. `watch_records.py FOLDER [RANKS]` writes a week of 50 ms steps."""
import collections
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "resources/python"))
import rondo_watch as watch  # noqa: E402

SECOND = 1_000_000


def call(kind, number, line, peer=-1, channel="0", elements=1000, begin=0, end=None):
    return [channel, number, kind, peer, elements, "float32", 4 * elements, "train.py", line, begin, end]


class Job:
    """Times are in µs. Each step loads for 1 ms, computes for 45 ms, and all-reduces for 4 ms."""

    def __init__(self, folder, world=2, age=60, gpu=False, clocks=()):
        self.folder, self.world, self.gpu, self.clocks = str(folder), world, gpu, dict(clocks)
        self.start = self.time = int((time.time() - age) * SECOND)
        self.number = 0
        Path(folder).mkdir(exist_ok=True)
        self.logs = [watch.StepLog(self.folder, rank, self.at(rank)) for rank in range(world)]
        for rank in range(world):
            self.fact(rank, "hello", world, 0, f"node{rank}" if clocks else "node", "train.py")
            self.fact(rank, "group", "0", list(range(world)))

    def at(self, rank, moment=None):
        return (moment or self.start) + self.clocks.get(rank, 0)

    def fact(self, rank, kind, *fields):
        self.logs[rank].kept.write([watch.encoded([kind, *self.logs[rank].identity, *fields])])

    def step_of(self, rank, delays):
        loaded, length = 1000 + delays.get(rank, 0), 50_000 + max(delays.values(), default=0)
        marks = [[0, watch.LOAD], [loaded, watch.OTHER], [loaded + 15_000, watch.BACKWARD], [loaded + 44_000, watch.WAIT],
                 [length - 1000, watch.UPDATE]]
        calls = [call("all_reduce", self.number, 9, begin=loaded + 44_000, end=None if self.gpu else length - 1000)]
        begin = self.at(rank, self.time)
        return [self.number, begin, begin + length, rank + 1 / self.number, [None if self.gpu else marks, calls]]

    def steps(self, count, delays=()):
        """Steps that neither the kept nor the last rotating files would hold are skipped."""
        last, batches = self.number + count, [[] for _ in self.logs]
        while self.number < last:
            stride = 1 << max(0, self.number.bit_length() - 11)
            skipped = max(0, min(stride - 1 - self.number % stride, last - 20_000 - self.number))
            self.number, self.time = self.number + skipped + 1, self.time + 50_000 * skipped
            for rank, batch in enumerate(batches):
                batch.append(self.step_of(rank, dict(delays)))
            self.time = batches[0][-1][2] - self.clocks.get(0, 0)
            if len(batches[0]) == 500 or self.number == last:
                for log, batch in zip(self.logs, batches):
                    log.write(batch)
                    batch.clear()

    def beat(self, rank, line=9, still=0, phase=watch.OTHER, posted=None, waits=True, certain=True, ago=0):
        """`posted` are the rank's calls, of which it waits for the last."""
        state = posted is not None and [{one[0]: one[1] for one in posted}, posted, [len(posted) - 1] * waits, certain]
        self.fact(rank, "beat", self.at(rank, int((time.time() - ago) * SECOND)), 7, still * SECOND, phase, "train.py", line, 0, self.gpu,
                  state or None)

    def end(self, code=0, exiting=True):
        for rank in range(self.world * exiting):
            self.fact(rank, "beat", self.at(rank, self.time), 8, 0, 0, "train.py", 9, 0, self.gpu, None)
            self.fact(rank, "exit", self.at(rank, self.time), None, "", 0)
        self.launcher(code)

    def launcher(self, code=None):
        record = ["launcher", self.start - SECOND, int(time.time() * SECOND), code]
        watch.Stream(self.folder, f"launcher-{self.start - SECOND}", "beats").write([watch.encoded(record)])


Cause = collections.namedtuple("Cause", "pattern rank phase fraction steps world gpu")
PHASES = {watch.BETWEEN: "between the optimiser step|other code", watch.LOAD: "(?i)data loading", watch.OTHER: "forward pass",
          watch.BACKWARD: "backward pass", watch.UPDATE: "optimiser step"}


def plant(folder, draw):
    """Draws a steady, periodic or one-off delay, or none."""
    world, steps, gpu = draw.choice([2, 3, 4, 8]), draw.choice([60, 420, 900, 5000]), draw.random() < 0.15
    pattern, share = draw.choice(["steady", "periodic", "once", "periodic", "none"]), draw.uniform(0.3, 0.7)
    phase, rank = draw.choice([watch.LOAD, watch.BETWEEN] if gpu else list(PHASES)), draw.choice([*range(world), None])
    if rank is None or (gpu and pattern == "steady"):  # Work that all ranks do in every step is no overhead.
        phase = watch.LOAD if gpu or pattern == "steady" else phase
    period = {"steady": 1, "periodic": draw.randint(5, steps // 3)}.get(pattern, steps)
    offset = draw.randrange(period) if pattern == "periodic" else draw.randint(5, steps - 1) % period
    return plant_delay(folder, draw, Cause(pattern, rank, phase, share, steps, world, gpu), period, offset)


def plant_delay(folder, draw, cause, period, offset):
    """Plays a synchronous job with jitter, which the watcher's own schedule times. Returns the cause with the fraction that it took."""
    pattern, rank, phase, share, steps, world, gpu = cause
    usual = {watch.BETWEEN: 50, watch.LOAD: 200, watch.OTHER: 3000, watch.BACKWARD: 6000, watch.UPDATE: 500}
    delay = 0 if pattern == "none" else int(10_000 * period * share / (1 - share))
    job, lost = Job(folder, world, age=1000, gpu=gpu), 0
    ends = [job.start] * world
    schedule, timed, so_far, records = watch.TimingSchedule(job.start), True, [[0] * 7 for _ in range(world)], [[] for _ in range(world)]
    for number in range(1, steps + 1):
        own = [{each: int(time * draw.uniform(0.98, 1.02)) for each, time in usual.items()} for _ in range(world)]
        if number > 2 and number % period == offset:
            lost += delay
            for times in own if rank is None else [own[rank]]:
                times[phase] += delay
        reduced = max(ends[each] + sum(own[each].values()) - own[each][watch.UPDATE] for each in range(world)) + 300
        for each, times in enumerate(own):
            begin, at, marks = ends[each], 0, []
            for part in (watch.BETWEEN, watch.LOAD, watch.OTHER, watch.BACKWARD):
                marks.append([at, watch.OTHER if part == watch.BETWEEN else part])
                at += times[part]
            marks += [[at, watch.WAIT], [reduced - begin, watch.UPDATE]]
            totals = [times.get(part, 0) for part in range(7)]
            totals[watch.UPDATE if gpu else watch.WAIT] += reduced - begin - at  # A GPU's host blocks where it next synchronises.
            ends[each], so_far[each] = reduced + times[watch.UPDATE], [a + b for a, b in zip(so_far[each], totals)]
            detail = [None if gpu else marks, [call("all_reduce", number, 9, begin=at, end=None if gpu else reduced - begin)]]
            records[each].append([number, begin, ends[each], 1.0, detail if timed else None, totals, so_far[each]])
        step = watch.Step(number, records[0][-1][1], timed)
        step.end, step.marks = ends[0], [0] * 8
        timed = schedule.times_next(step)
    for log, batch in zip(job.logs, records):
        log.write(batch, is_last=True)
    job.time = max(ends)
    job.end()
    return cause._replace(fraction=lost / (job.time - job.start))


def write_week(folder, world=8):
    job = Job(folder, world, age=7 * 86_400 + 60)
    job.steps(5_000_000)
    job.steps(1, {1: 3 * SECOND})
    job.steps(7 * 86_400 * 20 - job.number)
    job.end()


if __name__ == "__main__":
    write_week(sys.argv[1], *map(int, sys.argv[2:]))
