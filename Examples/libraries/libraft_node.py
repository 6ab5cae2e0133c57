"""Linearizable registers on libraft 0.15.0, a C library. Use scenarios/consensus.yaml.

usage: libraft_node.py [ENTRIES]

A snapshot is taken every ENTRIES entries, and as many entries are retained behind it. The default
is the library's, which a short run never reaches. Reads go through the log.
"""

import ctypes
import json
import os
import sys
import traceback

import libraft_abi as abi
import registers
from libraft_abi import Pointer, library
from libraft_io import SimulatedIO, node_name, server_id
from splitbrain.node import Body, Message, Node

node = Node(tolerates=[])


class StateMachine:
    def __init__(self) -> None:
        self._values: registers.Values = {}
        self.last_response: Body = {}
        self.structure = abi.StateMachine(version=1)
        abi.bind(self.structure, self)

    def apply(self, command: Pointer, _result: Pointer) -> None:
        request = json.loads(abi.from_buffer(command[0]))
        self.last_response = registers.execute(self._values, request)

    def snapshot(self, buffers: Pointer, count: Pointer) -> None:
        buffers[0], count[0] = abi.allocate(abi.Buffer), 1
        buffers[0][0] = abi.to_buffer(json.dumps(self._values).encode())

    def restore(self, buffer: Pointer) -> None:
        self._values = json.loads(abi.from_buffer(buffer[0]))
        library.raft_free(buffer[0].base)


class Replica:
    def __init__(self) -> None:
        self._io = SimulatedIO(node, self._end_step)
        self._machine = StateMachine()
        self._raft = ctypes.create_string_buffer(abi.SERVER_BYTES)
        self._requests: dict[int, Message] = {}
        """The requests in the log, by the address of their `raft_apply`."""
        self._on_applied = abi.ApplyCompletion(self._respond)
        io, machine = ctypes.byref(self._io.structure), ctypes.byref(self._machine.structure)
        require(library.raft_init(self._raft, io, machine, server_id(node.id), node.id.encode()))
        if len(sys.argv) > 1:
            library.raft_set_snapshot_threshold(self._raft, int(sys.argv[1]))
            library.raft_set_snapshot_trailing(self._raft, int(sys.argv[1]))
        if not node.disk:
            require(library.raft_bootstrap(self._raft, ctypes.byref(self._io.configuration())))
        require(library.raft_start(self._raft))

    def serve(self, request: Message) -> None:
        """Proposes a client's request, or forwards it to the leader."""
        leader, address = ctypes.c_uint64(), ctypes.c_char_p()
        library.raft_leader(self._raft, ctypes.byref(leader), ctypes.byref(address))
        if leader.value in (0, server_id(node.id)):
            self._propose(request)
        else:
            node.send(node_name(leader.value), "forward", client=request.src, request=request.body)

    def serve_forwarded(self, message: Message) -> None:
        self._propose(Message(message["client"], message["request"]))

    def _propose(self, request: Message) -> None:
        if library.raft_state(self._raft) != abi.LEADER:
            node.error(request, registers.NOT_EXECUTED)
            return
        handle = library.raft_calloc(1, abi.REQUEST_BYTES)
        self._requests[handle] = request
        command = ctypes.byref(abi.to_buffer(json.dumps(request.body).encode()))
        status = library.raft_apply(
            self._raft, ctypes.c_void_p(handle), command, 1, self._on_applied
        )
        require(status)
        self._end_step()

    def _respond(self, handle: int, status: int, _result: int | None) -> None:
        """libraft calls this right after it has applied the command, or when it steps down."""
        request = self._requests.pop(handle)
        library.raft_free(handle)
        if status == 0:
            registers.respond(node, request, self._machine.last_response)
        else:
            node.error(request, registers.OUTCOME_UNKNOWN)

    def _end_step(self) -> None:
        self._io.complete_requests()
        state = library.raft_state(self._raft)
        node.primary = state == abi.LEADER
        node.check(state != abi.UNAVAILABLE, "libraft shut itself down")


def require(status: int) -> None:
    if status != 0:
        raise RuntimeError(f"libraft returned the error {status}")


def exit_on_exception(failure: "sys.UnraisableHookArgs") -> None:
    """Ends the process. ctypes would otherwise ignore an exception in a callback."""
    traceback.print_exception(failure.exc_value)
    os._exit(1)


@node.on("init")
def start(_: Message) -> None:
    sys.unraisablehook = exit_on_exception
    replica = Replica()
    for kind in registers.REQUESTS:
        node.on(kind)(replica.serve)
    node.on("forward")(replica.serve_forwarded)


node.run()
