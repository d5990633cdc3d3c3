"""One run of an experiment. It has a process of its own, so that its clients and proxies wait for no others."""

import multiprocessing
import os
import random
import signal
import sys
import time
from multiprocessing.connection import Connection
from pathlib import Path

from rig.cluster import Cluster
from rig.plan import Experiment, Log
from rig.player import Player
from rig.programs import Program, RigError


class Run:
    """It sets its cluster up at once, and plays when it is told to."""

    def __init__(
        self, system: type[Cluster], program: Program, experiment: Experiment, folder: Path, ports: list[int]
    ) -> None:
        self.experiment = experiment
        context = multiprocessing.get_context("fork")
        self._pipe, far_end = context.Pipe()
        self._process = context.Process(target=self._work, args=(far_end, system, program, folder, ports))
        self._process.start()
        far_end.close()

    def wait_until_ready(self) -> None:
        self._receive()

    def play(self) -> None:
        self._pipe.send(None)

    def result(self) -> tuple[Log, float]:
        """What the clients saw, and the machine's load average."""
        result = self._receive()
        self._process.join()
        return result

    def stop(self) -> None:
        self._process.terminate()
        self._process.join()

    def _receive(self) -> tuple[Log, float]:
        try:
            message = self._pipe.recv()
        except EOFError:
            message = "its process has died"
        if isinstance(message, str):
            raise RigError(f"{self.experiment['id']}: {message}")
        return message

    def _work(self, pipe: Connection, system: type[Cluster], program: Program, folder: Path, ports: list[int]) -> None:
        # Ctrl-C reaches only the main process, which stops each run. If that one is killed, the pipe ends.
        os.setsid()
        self._pipe.close()
        signal.signal(signal.SIGTERM, lambda *_: sys.exit())
        cluster = system(program, self.experiment["scenario"], folder, ports)
        try:
            cluster.set_up(folder.with_name("template"))
            player = Player(cluster)
            pipe.send(({}, 0))
            pipe.recv()
            # Otherwise the clusters would all write to the disk at the same moments.
            time.sleep(random.random())
            pipe.send((player.play(), os.getloadavg()[0]))
        except (EOFError, BrokenPipeError):
            pass
        except Exception as error:
            logs = (f"{log.name}: {log.read_text(errors='replace')[-600:]}" for log in sorted(folder.glob("*.log")))
            pipe.send("\n".join((f"{type(error).__name__}: {error}", *logs)))
        finally:
            signal.signal(signal.SIGTERM, signal.SIG_IGN)
            cluster.stop()
            # Threads of clients may still wait for servers.
            os._exit(0)
