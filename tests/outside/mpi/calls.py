"""Prints the results of every supported call on every rank. calls.txt is its output with mpi4py 3.1.4 on Open MPI 4.1.4:

    mpirun --oversubscribe -n 5 /usr/bin/python3 calls.py > calls.txt"""
import array
import json

import numpy as np
from mpi4py import MPI

comm = MPI.COMM_WORLD
rank, n = comm.Get_rank(), comm.size
right, left = (rank + 1) % n, (rank - 1) % n
status = MPI.Status()


def show(name, *values):
    lines = comm.allgather(json.dumps(values, default=lambda value: value.tolist() if hasattr(value, "tolist") else str(value)))
    if rank == 0:
        print(name, *lines)


def own(count, dtype="i"):
    return (np.arange(count) + 10 * rank).astype(dtype)


def filled(call, count, dtype="i"):
    output = own(count, dtype)
    call(output)
    return output


def envelope():
    return status.Get_source(), status.tag, status.Get_count(), status.Get_count(MPI.INT)


show("larger buffer", filled(lambda out: comm.Sendrecv(own(rank), right, 7 + rank, out, status=status), 6), envelope())
show("replace", filled(lambda out: comm.Sendrecv_replace(out, right, source=left), 2))
show("null", filled(lambda out: comm.Sendrecv(own(2), right or MPI.PROC_NULL, 1, out, left if rank else MPI.PROC_NULL, 1, status), 2),
     envelope())
show("count", filled(lambda out: comm.Sendrecv([own(5), (2, 1), MPI.INT], right, recvbuf=[out, 3, 2, "i"], source=left), 5))
show("fortran", filled(lambda out: comm.Sendrecv(own(6).reshape(2, 3).T, right, recvbuf=out), 6))
show("array", filled(lambda out: comm.Sendrecv(array.array("d", [rank]), np.int64(right), recvbuf=out), 1, "d"))
show("bytes", filled(lambda out: comm.Sendrecv([b"ab", MPI.CHAR], right, recvbuf=[out, MPI.CHAR]), 2, "B"))
show("self", comm.sendrecv({"rank": rank}, rank))
requests = [comm.isend(f"{rank}:{tag}", right, tag) for tag in (3, 1, 2)]
show("tags", comm.recv(tag=2), comm.recv(source=left), comm.irecv().wait(status), status.tag, MPI.Request.waitall(requests))
inbox, statuses = own(4), []
requests = [comm.Irecv(inbox[:2], left), comm.Irecv(inbox[2:], right), comm.Isend(own(2), right, 5), comm.Issend(own(1), left, 6)]
show("waitall", MPI.Request.Waitall(requests, statuses), inbox, [each.tag for each in statuses[:2]], requests[0] == MPI.REQUEST_NULL)
requests = [comm.irecv(source=left), MPI.REQUEST_NULL, comm.issend(rank, right)]
show("waitany", sorted(MPI.Request.waitany(requests) for _ in range(3)), MPI.Request.Testany(requests), MPI.Request.testall(requests))
request = comm.irecv()
show("test", request.test())
comm.barrier()
comm.ssend(rank, right)
while not (tested := request.test())[0]:
    pass
show("tested", tested, bool(request))

show("Bcast", filled(lambda out: comm.Bcast(out, root=3), 2), filled(lambda out: comm.Ibcast(out[:0]).Wait(), 1))
for name in "SUM PROD MAX MIN LAND LOR LXOR BAND BOR BXOR".split():
    op = getattr(MPI, name)
    show(name, filled(lambda out: comm.Allreduce(own(2, "I"), out, op), 2, "I"), comm.allreduce(rank + 2, op), comm.allreduce(rank, op))
show("loc", comm.allreduce((rank % 2, rank), MPI.MAXLOC), comm.reduce([-(rank // 3), rank], MPI.MINLOC, 1))
show("dtypes", *(filled(lambda out: comm.Allreduce(MPI.IN_PLACE, out), 1, dtype) for dtype in "hlqLfdD"))
scalar = np.array(0.0)
comm.Iallreduce(np.float64(rank), scalar).Wait()
show("scalar", scalar, filled(lambda out: comm.Allreduce(MPI.IN_PLACE, out, op=MPI.LAND), 2, "?"))
show("Reduce", filled(lambda out: comm.Reduce(own(2), out, root=2), 2),
     filled(lambda out: comm.Reduce(out if rank else MPI.IN_PLACE, None if rank else out), 2))
show("Gather", filled(lambda out: comm.Gather(own(1), out, 4), n), filled(lambda out: comm.Gather(own(1), [out, 1, MPI.INT]), n + 1))
show("Allgather", filled(lambda out: comm.Allgather(own(2), out), 2 * n), filled(lambda out: comm.Allgather(MPI.IN_PLACE, out), n))
show("Scatter", filled(lambda out: comm.Scatter(own(2 * n) if rank == 1 else None, out, 1), 2),
     filled(lambda out: comm.Scatter(own(n), out if rank else MPI.IN_PLACE), 1))
counts, starts = np.arange(n), (11, 10, 7, 4, 0)
show("Gatherv", filled(lambda out: comm.Gatherv(own(rank), (out, counts), root=1), 10))
show("Allgatherv", filled(lambda out: comm.Allgatherv(own(rank), [out, counts, starts, MPI.INT]), 11))
show("Scatterv", filled(lambda out: comm.Scatterv([own(11), (counts, starts), MPI.INT], out, 2), rank),
     filled(lambda out: comm.Scatterv(own(7), out), 1 + (rank < 2)), filled(lambda out: comm.Scatterv([own(11), 1, 2, "i"], out), 1))
show("Alltoall", filled(lambda out: comm.Alltoall(own(n), out), n), filled(lambda out: comm.Alltoall(MPI.IN_PLACE, out), n))
show("Alltoallv", filled(lambda out: comm.Alltoallv([own(10), list(counts)], [out, [rank] * n, MPI.INT]), rank * n))
show("Reduce_scatter", filled(lambda out: comm.Reduce_scatter(own(10), out, counts), rank),
     filled(lambda out: comm.Reduce_scatter(own(n), out, op=MPI.MIN), 1), filled(lambda out: comm.Reduce_scatter_block(own(10), out), 2),
     filled(lambda out: comm.Reduce_scatter_block(MPI.IN_PLACE, out), n)[0])
exclusive = filled(lambda out: comm.Exscan(own(2), out), 2)
show("scan", filled(lambda out: comm.Scan(own(2), out), 2), rank and exclusive, comm.scan([rank]), comm.exscan(rank + 1, MPI.PROD))

show("objects", comm.bcast("x" * rank, 2), comm.scatter(range(n) if rank == 1 else None, 1), comm.allgather([0] * rank),
     comm.gather(rank, root=3), comm.alltoall([f"{rank}>{to}" for to in range(n)]), comm.bcast(counts) is counts)
show("reduce", comm.reduce([rank], root=2), comm.allreduce(own(2)), comm.allreduce(str(rank), lambda a, b: b + a))

half = comm.Split(rank % 2, key=-rank)
show("Split", half.rank, half.size, half.allgather(rank), half.bcast(rank, 1),
     half.sendrecv(rank, (half.rank + 1) % half.size, status=status), status.source)
inner = half.Split(color=half.rank // 2) if rank % 2 == 0 else MPI.COMM_SELF
some = comm.Split(0 if rank > 2 else MPI.UNDEFINED)
show("nested", inner.allgather(rank), some == MPI.COMM_NULL, some.allreduce(rank) if some else None)
twin = comm.Dup()
requests = [twin.isend("twin", right), comm.isend("world", right)]
show("Dup", comm.recv(), twin.recv(), MPI.Request.Waitall(requests))
twin.Free()

show("nothing to probe", comm.Iprobe(), comm.iprobe(left, 4), comm.Probe(MPI.PROC_NULL, status=status), envelope(), MPI.SUCCESS)
requests = [comm.Isend(own(rank + 1), right, 4), comm.Isend(own(2000), right, 5)]
show("Probe", comm.Probe(tag=5, status=status), envelope(), comm.Probe(left, status=status), envelope(), comm.Iprobe(left, 4))
received = filled(lambda out: comm.Recv(out, status.source, status.tag), status.Get_count(MPI.INT))
while not comm.Iprobe(status=status):
    pass
show("probed", received, envelope(), comm.Iprobe(left, 4), filled(comm.Recv, 2000)[-1], MPI.Request.Waitall(requests), comm.Iprobe())

show("dims", [MPI.Compute_dims(size, axes) for size in (1, 7, 12, 36, 72, 180) for axes in (2, 3)], MPI.Compute_dims(24, [0, 3, 0]))
grid = comm.Create_cart([2, 2], periods=[True, False])
if grid:
    row = grid.Sub([False, True])
    facts = [grid.Get_topo(), grid.dims, grid.coords, grid.ndim, grid.Get_coords(2), grid.Get_cart_rank([-1, 1]), grid.Dup().periods,
             [grid.Shift(axis, step) for axis in (0, 1) for step in (1, -3)], row.topo, row.allgather(rank), grid.Split().size,
             grid.sendrecv(rank, grid.Shift(1, 1)[1], source=grid.Shift(1, 1)[0]), grid.Sub([False, False]).size]
show("Cart", grid == MPI.COMM_NULL or facts, comm.Create_cart((n,)).Shift(0, 1), comm.Create_cart([n], True, True).Shift(0, 2))
MPI.Finalize()
