"""Linearizable registers on PySyncObj, a Raft library. Use scenarios/consensus.yaml.

usage: pysyncobj_node.py [ENTRIES]

The log is compacted when it has more than ENTRIES entries. The default is the library's, which a
short run never reaches. Reads go through the log. docs/own-strategy.md explains this file.
"""

import gzip
import pickle
import random
import sys
from types import SimpleNamespace

import registers
from binary import decode, encode
from files import Files
from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, journal, replicated, serializer, syncobj
from pysyncobj.node import Node as Peer
from pysyncobj.transport import Transport
from splitbrain.node import Body, Message, Node

MESSAGES = (
    "request_vote",
    "response_vote",
    "append_entries",
    "next_node_idx",
    "apply_command",
    "apply_command_response",
)
# After any other error, the command may still be executed.
DEFINITE_FAILURES = (
    FAIL_REASON.QUEUE_FULL,
    FAIL_REASON.MISSING_LEADER,
    FAIL_REASON.NOT_LEADER,
    FAIL_REASON.DISCARDED,
)

node = Node(tolerates=[])
files = Files(node)


class Clock:
    """The monotonic clock. It also advances within a step if the library keeps reading it.

    A leader whose snapshot is not ready loops until 100 ms have passed.
    """

    def __init__(self) -> None:
        self._step, self._reads, self._seconds_ahead = 0, 0, 0.0

    def read(self) -> float:
        self._reads = self._reads + 1 if self._step == node.now else 1
        self._step = node.now
        if self._reads > 100:
            self._seconds_ahead += 0.01
        return node.now / 1e9 + self._seconds_ahead


class MappedFile:
    """Replaces the journal's memory-mapped file. The journal's own code still runs."""

    def __init__(self, name: str, defaultContent: bytes) -> None:
        self._name = name
        self._data = bytearray(files.read(name) if files.exists(name) else defaultContent)
        self._is_dirty = True
        mapped_files.append(self)

    def read(self, offset: int, size: int) -> bytes:
        return bytes(self._data[offset : offset + size])

    def write(self, offset: int, values: bytes) -> None:
        self._data[offset : offset + len(values)] = values
        self._is_dirty = True

    def flush(self) -> None:
        if self._is_dirty:
            files.write(self._name, bytes(self._data))
        self._is_dirty = False


mapped_files: list[MappedFile] = []


class SimulatedTransport(Transport):  # type: ignore[misc]
    def send(self, peer: Peer, message: Body) -> bool:
        # The receiver reads only `data`. The numbers are copied to make traces readable.
        numbers = {name: value for name, value in message.items() if isinstance(value, int)}
        node.send(peer.id, message["type"], **numbers, data=encode(pickle.dumps(message)))
        return True


class Store(SyncObj):  # type: ignore[misc]
    def __init__(self, transport: SimulatedTransport) -> None:
        options = SyncObjConf(
            autoTick=False, useFork=False, journalFile="journal", fullDumpFile="snapshot"
        )
        if len(sys.argv) > 1:
            options.logCompactionMinEntries = int(sys.argv[1])
        peers = [Peer(name) for name in node.peers]
        super().__init__(Peer(node.id), peers, options, nodeClass=Peer, transport=transport)
        self.values: registers.Values = {}
        for peer in peers:
            transport._onNodeConnected(peer)

    @replicated  # type: ignore[untyped-decorator]
    def execute(self, request: Body) -> Body:
        return registers.execute(self.values, request)


class Replica:
    def __init__(self) -> None:
        self._transport = SimulatedTransport(None, None, None)
        self._store = Store(self._transport)

    def serve(self, request: Message) -> None:
        def respond(response: Body, error: int) -> None:
            if error == FAIL_REASON.SUCCESS:
                registers.respond(node, request, response)
            elif error in DEFINITE_FAILURES:
                node.error(request, registers.NOT_EXECUTED)
            else:
                node.error(request, registers.OUTCOME_UNKNOWN)

        self._store.execute(request.body, callback=respond)
        self._step()

    def receive(self, message: Message) -> None:
        self._transport._onMessageReceived(Peer(message.src), pickle.loads(decode(message["data"])))
        self._step()

    def tick(self) -> None:
        node.after(0.05, self.tick)
        self._step()

    def _step(self) -> None:
        self._store.doTick(0)
        node.primary = self._store._isLeader()
        for file in mapped_files:
            file.flush()


def replace_clocks() -> None:
    syncobj.monotonicTime = Clock().read
    # A snapshot's gzip header has the time of day.
    vars(gzip)["time"] = SimpleNamespace(time=lambda: 0)


def replace_randomness() -> None:
    random.seed(node.random.random())
    # The library iterates over sets of peers, and a string's hash differs between processes.
    Peer.__hash__ = lambda peer: int(peer.id[1:])


def replace_files() -> None:
    journal.ResizableFile = MappedFile
    journal.open = serializer.open = files.open
    journal.shutil = SimpleNamespace(move=files.rename)
    serializer.atomicReplace = files.rename
    syncobj.os = SimpleNamespace(path=SimpleNamespace(isfile=files.exists))


@node.on("init")
def start(_: Message) -> None:
    replace_clocks()
    replace_randomness()
    replace_files()
    replica = Replica()
    for kind in registers.REQUESTS:
        node.on(kind)(replica.serve)
    for kind in MESSAGES:
        node.on(kind)(replica.receive)
    replica.tick()


node.run()
