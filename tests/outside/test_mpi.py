"""Scripts that use mpi4py: their values against the real one's, their costs, and their mistakes."""
import pickle
import unittest

from command_line import ROOT, CommandLineTest
from depth import exhaustive_only

INIT = "import numpy as np; from mpi4py import MPI; comm = MPI.COMM_WORLD; rank, n = comm.rank, comm.size; x = np.ones(1000)\n"


class Mpi(CommandLineTest):
    def test_every_call_has_the_result_of_the_real_mpi4py(self):
        folder = ROOT / "tests/outside/mpi"
        report = self.json("launch", folder / "calls.py", "--workers", 5)
        self.assertEqual(self.last.stderr.splitlines(), (folder / "calls.txt").read_text().splitlines())
        self.assertEqual(len(report["notices"]), 1, report["notices"])
        self.assertIn("NumPy's computation takes no simulated time", report["notices"][0])

    def test_calls_cost_their_own_bytes_and_rounds(self):
        report = self.launch("""
            comm.Split(rank % 2)
            began = MPI.Wtime()
            comm.Allreduce(MPI.IN_PLACE, x)
            assert abs(MPI.Wtime() - began - 6 * (100e-6 + 2000e-9)) < 1e-9
            counts, own = [100, 200, 300, 400], np.ones(100 * rank + 100)
            comm.Sendrecv(own, (rank + 1) % n, recvbuf=x)
            comm.Scatterv([x, counts], own, root=1)
            comm.Gatherv(own, [x, counts], root=3)
            comm.Allgatherv(own, [x, counts])
            comm.Reduce_scatter(x, own, counts)
            comm.bcast("x" * 500 if rank == 2 else None, root=2)
            """, workers=4, init=INIT)
        elements = 6 * 1000 + 1000 + 800 + 600 + 3 * 1000 + 3 * 1000
        self.assertEqual(report["traffic"]["payload_bytes"], 8 * elements + 3 * len(pickle.dumps("x" * 500, 5)))

    @exhaustive_only
    def test_mistakes_are_explained_in_the_words_of_mpi(self):
        for body, kind, facts in [
                ("comm.Send(x, 1 - rank); comm.Recv(x)", "deadlock", ["in Send()", "Sendrecv()"]),
                ("comm.recv(tag=2) if rank else comm.send(0, 1, tag=1)", "deadlock", ["tag 1", "tag 2"]),
                ("comm.Recv(x[:5]) if rank else comm.Send(x, 1)", "mismatch", ["1,000 float64", "MPI_ERR_TRUNCATE"]),
                ("comm.Recv(x) if rank else comm.send(x, 1)", "mismatch", ["Python object", "lowercase"]),
                ("comm.allreduce(1) if rank else comm.reduce(1)", "mismatch", ["allreduce()", "communicator"]),
                ("comm.Gatherv(x[:3], [x, [3, 4]])", "mismatch", ["Gatherv()", "room for 4"]),
                ("comm.Irecv(x)", "never_waited", ["Irecv()", "Wait()"]),
                ("comm.Create_graph([1], [0])", "exception", ["cannot be simulated", "Create_graph"]),
                ("comm.Create_cart([3])", "exception", ["needs 3 ranks"]),
                ("comm.Probe(1 - rank)", "deadlock", ["in Probe()"]),
                ("from mpi4py.futures import MPIPoolExecutor", "exception", ["cannot be simulated", "mpi4py.futures"])]:
            with self.subTest(body):
                problem = self.launch(body, init=INIT, code=1)["problem"]
                text = problem["text"] + problem["advice"]
                self.assertEqual((problem["kind"], problem["ranks"][0]["line"]), (kind, 3))
                self.assertNotRegex(text, "tensor|group|backend|ReduceOp")
                for fact in facts:
                    self.assertIn(fact, text)

    def test_what_works_by_luck_runs_with_a_notice(self):
        notices = self.launch("""
            comm.send(rank, 1 - rank); assert comm.recv() == 1 - rank
            request = comm.Isend(x, 1 - rank); comm.Recv(x.copy()); x += 1; request.Wait()
            comm.irecv().wait() if rank else comm.send(bytes(40_000), 1)
            comm.Bcast([x, MPI.FLOAT])
            comm.recv() if rank else comm.isend(0, 1)
            """, init=INIT)["notices"]
        for line, fact in enumerate(["would deadlock", "changes before Wait()", "MPI_ERR_TRUNCATE", "reinterprets", "never calls"], 3):
            self.assertTrue(any(f"script.py:{line}" in notice and fact in notice for notice in notices), (fact, notices))

    def test_testing_between_pieces_of_work_is_no_deadlock(self):
        report = self.launch("""
            stop = comm.irecv()
            for piece in range(1000):
                stop.test()
            comm.send("done", 1 - rank); stop.wait()
            """, init=INIT)
        self.assertEqual(report["traffic"]["messages"], 2)

    def test_the_rules_of_an_exercise_hold_for_mpi_too(self):
        solution = self.write("own.py", "from mpi4py import MPI\ndef all_reduce(x):\n    MPI.COMM_WORLD.Allreduce(MPI.IN_PLACE, x)\n")
        self.assertIn("calls Allreduce(), but", self.json("exercise", "check", "ring-all-reduce", solution, code=1)["feedback"])


if __name__ == "__main__":
    unittest.main()
