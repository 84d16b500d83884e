"""The random generators: their seeds in a new rank, and a generator for the simulated GPU."""
from __future__ import annotations

import functools
import random
import re
import sys
from typing import Any, Callable

import torch

from .patching import Function, replace_for_script, wrap

States = dict[str, Callable[[], None]]  # restores each generator, by the name of its library
_FIRST_SEED = 1000
_seeded: set[str] = set()  # the generators that the script has seeded
_RANDOM_OPERATOR = re.compile(r"rand|drop|normal_?$|uniform|bernoulli|multinomial|poisson|exponential|gumbel|cauchy|geometric|binomial|"
                              r"gamma|dirichlet|rrelu|attention|orthogonal|^(lstm|gru|rnn_)")


def seed_rank(index: int) -> None:
    """Real ranks draw different numbers unless the script seeds them. These do too, but the same ones in every run."""
    seed = _FIRST_SEED + index
    torch.default_generator.manual_seed(seed)
    gpu.own = None
    random.seed(seed)
    if "numpy.random" in sys.modules:
        sys.modules["numpy.random"].seed(seed)
    _seeded.clear()


def seeded_states() -> States:
    """The present state of each generator that the script has seeded."""
    states: States = {"torch": functools.partial(torch.set_rng_state, torch.get_rng_state()),
                      "random": functools.partial(random.setstate, random.getstate())}
    if numpy_random := sys.modules.get("numpy.random"):
        states["numpy"] = functools.partial(numpy_random.set_state, numpy_random.get_state())
    if torch.initial_seed() != _FIRST_SEED:
        _seeded.add("torch")
    if gpu.own:
        states["gpu"] = functools.partial(gpu.set_state, gpu.state())
    return {name: restore for name, restore in states.items() if name in _seeded or name == "gpu"}


class GpuGenerator:
    """The GPU shares the host's generator until the script gives it another state, so that it draws what a CPU would."""

    def __init__(self) -> None:
        self.own: torch._C.Generator | None = None

    def state(self, device: object = None) -> torch.Tensor:
        return (self.own or torch.default_generator).get_state()

    def set_state(self, new_state: torch.Tensor, device: object = None) -> None:
        self.own = torch._C.Generator()
        self.own.set_state(new_state)
        self.share_if_equal()

    def seed(self, seed: int) -> None:
        self.set_state(torch._C.Generator().manual_seed(int(seed)).get_state())

    def share_if_equal(self) -> None:
        if self.own and torch.equal(self.own.get_state(), torch.default_generator.get_state()):
            self.own = None

    def serves(self, operator: str) -> bool:
        return self.own is not None and _RANDOM_OPERATOR.search(operator) is not None

    def call(self, function: Function, /, *args: Any, **kwargs: Any) -> Any:
        own, host_state = self.own or torch.default_generator, torch.default_generator.get_state()
        torch.default_generator.set_state(own.get_state())
        try:
            return function(*args, **kwargs)
        finally:
            own.set_state(torch.default_generator.get_state())
            torch.default_generator.set_state(host_state)


gpu = GpuGenerator()


def _seed(library: str, original: Function, /, *args: Any, **kwargs: Any) -> Any:
    result = original(*args, **kwargs)
    is_fixed = any(value is not None for value in (*args, *kwargs.values()))
    (_seeded.add if is_fixed else _seeded.discard)(library)
    if library == "torch":
        gpu.own = None
    return result


def _get_host_state(original: Function) -> torch.Tensor:
    """Activation checkpointing and fork_rng() see no GPU and save only this state, so it carries the GPU's along."""
    state = original()
    if gpu.own and sys._getframe(2).f_globals.get("__name__") in ("torch.utils.checkpoint", "torch.random"):
        state.gpu_state = gpu.state()
    return state


def _set_host_state(original: Function, new_state: torch.Tensor) -> None:
    original(new_state)
    if hasattr(new_state, "gpu_state"):
        gpu.set_state(new_state.gpu_state)
    gpu.share_if_equal()


def install() -> None:
    for module in (torch, torch.random):
        wrap(module, "manual_seed", functools.partial(_seed, "torch"))
    wrap(random, "seed", functools.partial(_seed, "random"))
    wrap(sys.modules.get("numpy.random"), "seed", functools.partial(_seed, "numpy"))
    wrap(torch, "get_rng_state", _get_host_state)
    wrap(torch, "set_rng_state", _set_host_state)
    for module in (torch.cuda, torch.cuda.random):
        replace_for_script(module, manual_seed=gpu.seed, manual_seed_all=gpu.seed, get_rng_state=gpu.state, set_rng_state=gpu.set_state,
                           initial_seed=lambda: (gpu.own or torch.default_generator).initial_seed())
