"""The contents of the module mpi4py.MPI."""
from __future__ import annotations

from typing import Any

from .. import rank
from ..clocks import RESOLUTION_NS, clock
from ..patching import ignore, returning
from .buffers import DATATYPES, IN_PLACE, Datatype
from .cartesian import compute_dims
from .communicator import COMM_NULL, Cartcomm, Comm
from .operations import OPERATIONS, Op
from .requests import ANY_SOURCE, ANY_TAG, PROC_NULL, UNDEFINED, MpiCall, MpiError, Request, Status


def _finalize() -> None:
    MpiCall.is_finalized = True


def names() -> dict[str, Any]:
    own = rank.current()
    return dict(
        **DATATYPES, **OPERATIONS, Comm=Comm, Intracomm=Comm, Datatype=Datatype, Op=Op, Request=Request, Status=Status, Exception=MpiError,
        Cartcomm=Cartcomm, Compute_dims=compute_dims, SUCCESS=0,
        COMM_WORLD=Comm("mpi", list(range(own.world_size))), COMM_SELF=Comm(f"mpi self {own.index}", [own.index]), COMM_NULL=COMM_NULL,
        ANY_SOURCE=ANY_SOURCE, ANY_TAG=ANY_TAG, PROC_NULL=PROC_NULL, UNDEFINED=UNDEFINED, IN_PLACE=IN_PLACE, REQUEST_NULL=Request(),
        Wtime=clock.seconds, Wtick=returning(RESOLUTION_NS / 1e9), Get_processor_name=returning(f"worker{own.index}"),
        Init=ignore, Is_initialized=returning(True), Finalize=_finalize, Is_finalized=lambda: MpiCall.is_finalized)
