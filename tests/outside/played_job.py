"""Plays a training job on CPUs that launch kernels and GPUs that run them, and writes what torch.profiler would. Times are in µs."""
import collections
import contextlib
import dataclasses
import random


@dataclasses.dataclass(frozen=True)
class Plan:
    data: int = 1
    tensor: int = 1
    stages: int = 1
    micro_batches: int = 1
    steps: int = 3
    kernel: float = 2000  # of a forward pass; the backward pass takes twice as long
    python: float = 10  # before each launch
    transfer: float = 30
    loading: float = 50
    batch_period: float = 0  # at which the loader's workers deliver; 0 without workers
    slow_ranks: tuple = ()
    slowdown: float = 1  # of their kernels
    slow_loading: float = 0
    stall: float = 0  # of their CPUs, in the second step
    hot_slowdown: float = 1  # of another rank's kernel in each micro-batch, as with an overloaded expert
    warm_up: float = 0  # of every CPU, in the first step
    noise: float = 0.01
    seed: int = 0
    synchronises: bool = True  # after each step, or else only at the end
    batches_messages: bool = False
    tensor_kernel: str = ""  # an all-reduce that names no group
    late_start: float = 0  # of the last rank's profiler
    clock_offset: float = 0  # from one host of four ranks to the next

    @property
    def size(self):
        return self.data * self.tensor * self.stages


class Rank:
    """Its program is a generator, which yields when it enters a call, and is told when the call ends."""

    def __init__(self, plan, index):
        self.plan, self.index, self.is_slow = plan, index, index in plan.slow_ranks
        self.host = self.device = plan.late_start * (index == plan.size - 1)
        self.random = random.Random(plan.seed * 1000 + index)
        self.events, self.step_ends, self.groups = [], [], {}

    def group(self, stride, size):
        first = self.index - self.index // stride % size * stride
        return list(range(first, first + stride * size, stride))

    def record(self, category, name, begin, end, track=1, arguments=()):
        self.events.append({"ph": "X", "cat": category, "name": name, "pid": 100 + self.index, "tid": track, "dur": end - begin,
                            "ts": 1e11 + begin + self.index // 4 * self.plan.clock_offset, "args": dict(arguments)})

    @contextlib.contextmanager
    def on_host(self, category, name, arguments=()):
        begin, self.host = self.host, self.host + 1
        yield
        self.record(category, name, begin, self.host + 1, arguments=arguments)
        self.host += 2

    def launch(self):
        arguments = {"correlation": len(self.events) + 1, "device": 0}
        with self.on_host("cuda_runtime", "cudaLaunchKernel", arguments):
            return max(self.host + 6, self.device + 1), arguments

    def compute(self, scope, length):
        self.host += self.plan.python
        with self.on_host("user_annotation", scope), self.on_host("cpu_op", "aten::addmm", {"Input Dims": [[8]]}):
            begin, arguments = self.launch()
        factor = (self.plan.slowdown if self.is_slow else 1) * (1 + self.plan.noise * self.random.random())
        self.device = begin + length * self.plan.kernel * factor
        self.record("kernel", f"sgemm_{length}", begin, self.device, 7, arguments)

    def communicate(self, name, group, peer=None, kernel=""):
        if len(group) == 1:
            return
        self.groups[str(group)] = group
        facts = {"Collective name": name, "Process Group Name": str(group), "In msg nelems": 1000, "dtype": "Float",
                 "Dst Rank" if name == "send" else "Src Rank": peer}
        is_batch = peer is not None and self.plan.batches_messages
        with contextlib.nullcontext() if kernel else self.on_host("cpu_op", "record_param_comms", facts):
            launched = None if is_batch else self.launch()
        begin, arguments = launched or self.launch()
        self.device = yield tuple(group if peer is None else sorted((self.index, peer))), begin
        self.record("kernel", kernel or "ncclDevKernel_Generic(ncclWork*)", begin, self.device, 9, arguments)

    def synchronise(self):
        with self.on_host("cuda_runtime", "cudaDeviceSynchronize"):
            self.host = max(self.host, self.device)

    def passes(self):
        """GPipe's schedule."""
        plan = self.plan
        pipeline = self.group(plan.tensor * plan.data, plan.stages)
        for scope, length, order in (("forward", 1, pipeline), ("backward", 2, pipeline[::-1])):
            place = order.index(self.index)
            for batch in range(plan.micro_batches):
                if place > 0:
                    yield from self.communicate("recv", pipeline, order[place - 1])
                self.compute(scope, length * (plan.hot_slowdown if batch % plan.size == self.index else 1))
                yield from self.communicate("allreduce", self.group(1, plan.tensor), kernel=plan.tensor_kernel)
                if place + 1 < len(order):
                    yield from self.communicate("send", pipeline, order[place + 1])

    def program(self):
        plan = self.plan
        loader = f"enumerate(DataLoader)#_{'MultiProcessing' if plan.batch_period else 'SingleProcess'}DataLoaderIter.__next__"
        for step in range(plan.steps):
            with self.on_host("user_annotation", f"ProfilerStep#{step}"):
                with self.on_host("user_annotation", loader):
                    self.host = max(self.host + plan.loading + plan.slow_loading * self.is_slow, (step + 0.5) * plan.batch_period)
                with self.on_host("user_annotation", "checkpoint"):
                    self.host += plan.stall * (self.is_slow and step == 1) + plan.warm_up * (step == 0)
                yield from self.passes()
                yield from self.communicate("allreduce", self.group(plan.tensor, plan.data))
                self.compute("Optimizer.step#SGD.step", 0.1)
                if plan.synchronises:
                    self.synchronise()
            self.step_ends.append(max(self.host, self.device))
        self.synchronise()

    def trace(self):
        groups = [{"pg_name": name, "ranks": ranks} for name, ranks in self.groups.items()]
        return {"distributedInfo": {"rank": self.index, "world_size": self.plan.size, "pg_config": groups},
                "host_name": f"node{self.index // 4}", "traceEvents": self.events}


def play(plan):
    """Returns each rank's trace, and the mean step time in seconds."""
    ranks = [Rank(plan, index) for index in range(plan.size)]
    ready, entered = [(rank.program(), None) for rank in ranks], collections.defaultdict(list)
    while ready:
        program, end = ready.pop()
        with contextlib.suppress(StopIteration):
            members, begin = program.send(end)
            entered[members].append((program, begin))
            if len(entered[members]) == len(members):
                programs, begins = zip(*entered.pop(members))
                ready += [(each, max(begins) + plan.transfer) for each in programs]
    assert not entered
    return [rank.trace() for rank in ranks], (max(rank.step_ends[-1] for rank in ranks) - plan.late_start) / plan.steps / 1e6
