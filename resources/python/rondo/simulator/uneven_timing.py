"""A timing that a real backend may have too: ranks are late at random, and a call reads its input as late as it can."""
from __future__ import annotations

import random
from typing import Protocol, Sequence

import torch

from . import payloads, rank
from .devices import plain_tensors
from .sources import Site


class Call(Protocol):
    """What the timing needs to know of a call."""
    id: int
    name: str
    site: Site
    by_user: bool
    done: bool


class UnevenTiming:
    def __init__(self) -> None:
        self.earlier_runs = 0  # of the script, which the launcher counts
        self._random: random.Random | None = None
        self._inputs: dict[Call, tuple[Sequence[torch.Tensor], list[payloads.Part]]] = {}

    def begin(self) -> None:
        """The delays are the same in every check."""
        self._random = random.Random(f"{self.earlier_runs} {rank.current().index}")

    def before_post(self, call: Call, inputs: Sequence[torch.Tensor], parts: list[payloads.Part], from_anyone: bool) -> None:
        """A call is late by 0.1 to 30 ms, which is from less than a message's time to far more."""
        if not self._random:
            return
        rank.current().request("sleep", call.site, amount=10 ** self._random.uniform(-4, -1.5), name="random delay")
        if from_anyone:
            rank.current().notice("receives from any rank, and messages may arrive in any order.", call.site)
        if inputs and call.by_user:
            self._inputs[call] = list(inputs), parts

    def before_wait(self) -> None:
        """A change has no effect once the receiver has the values, so a reply still makes a tensor safe to reuse."""
        owner = rank.current()
        for call, (inputs, parts) in list(self._inputs.items()):
            if call.done or call.id in owner.completed:
                del self._inputs[call]
                continue
            with plain_tensors():
                present = list(map(payloads.read, inputs))
            if present != parts:
                self._inputs[call] = inputs, present
                owner.change_payload(payloads.Payload(call.id, "changed", present),
                                     f"gives {call.name}() a tensor that changes before wait(), so the new values may be sent.", call.site)

    @property
    def is_on(self) -> bool:
        return self._random is not None


timing = UnevenTiming()
