"""A temporary PostgreSQL server, and connections whose statements may block."""

import contextlib
import ctypes
import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from ctypes import c_char_p, c_int, c_void_p
from dataclasses import dataclass
from pathlib import Path

# The result and the arguments of each function of libpq that is used.
SIGNATURES = {
    "PQconnectdb": (c_void_p, [c_char_p]),
    "PQfinish": (None, [c_void_p]),
    "PQbackendPID": (c_int, [c_void_p]),
    "PQsendQuery": (c_int, [c_void_p, c_char_p]),
    "PQconsumeInput": (c_int, [c_void_p]),
    "PQisBusy": (c_int, [c_void_p]),
    "PQgetResult": (c_void_p, [c_void_p]),
    "PQresultErrorField": (c_char_p, [c_void_p, c_int]),
    "PQntuples": (c_int, [c_void_p]),
    "PQnfields": (c_int, [c_void_p]),
    "PQgetisnull": (c_int, [c_void_p, c_int, c_int]),
    "PQgetvalue": (c_char_p, [c_void_p, c_int, c_int]),
    "PQclear": (None, [c_void_p]),
}


@contextlib.contextmanager
def server(programs: Path) -> Iterator[Path]:
    """Starts a server for the user `test`, and yields the folder of its only socket."""
    folder = Path(tempfile.mkdtemp())
    user = "nobody" if os.geteuid() == 0 else None
    if user:
        shutil.chown(folder, user)

    def run(program: str, *words: str) -> None:
        command = [str(programs / program), "-D", str(folder / "data"), *words]
        subprocess.run(command, check=True, user=user, cwd=folder, stdout=subprocess.DEVNULL)

    try:
        run("initdb", "-U", "test", "--locale=C.UTF-8", "-E", "UTF8", "-A", "trust", "--no-sync")
        options = f"-k {folder} -c listen_addresses= -c timezone=UTC -c fsync=off -c jit=off"
        run("pg_ctl", "-o", options, "-l", str(folder / "log"), "-w", "start")
        try:
            yield folder
        finally:
            run("pg_ctl", "-m", "immediate", "stop")
    finally:
        shutil.rmtree(folder)


@dataclass
class Result:
    rows: list[list[str | None]]
    # The SQLSTATE, if the statement failed.
    error: str | None = None


class Connection:
    def __init__(self, programs: Path, socket: Path) -> None:
        own = programs.parent / "lib" / "libpq.so.5"
        self.pq = ctypes.CDLL(str(own) if own.exists() else own.name)
        for name, (result, arguments) in SIGNATURES.items():
            getattr(self.pq, name).restype = result
            getattr(self.pq, name).argtypes = arguments
        options = "options=-cclient_min_messages=error"
        self.handle = self.pq.PQconnectdb(
            f"host={socket} user=test dbname=postgres {options}".encode()
        )
        self.pid: int = self.pq.PQbackendPID(self.handle)

    def close(self) -> None:
        self.pq.PQfinish(self.handle)

    def send(self, sql: str) -> None:
        if not self.pq.PQsendQuery(self.handle, sql.encode()):
            raise ConnectionError("PostgreSQL does not take statements")

    def is_busy(self) -> bool:
        self.pq.PQconsumeInput(self.handle)
        return bool(self.pq.PQisBusy(self.handle))

    def receive(self) -> Result:
        """Waits for the result of the last statement that was sent."""
        last = Result([])
        while result := self.pq.PQgetResult(self.handle):
            state = self.pq.PQresultErrorField(result, ord("C"))
            rows = [
                [
                    None
                    if self.pq.PQgetisnull(result, row, column)
                    else self.pq.PQgetvalue(result, row, column).decode()
                    for column in range(self.pq.PQnfields(result))
                ]
                for row in range(self.pq.PQntuples(result))
            ]
            last = Result(rows, state.decode() if state else None)
            self.pq.PQclear(result)
        return last

    def run(self, sql: str) -> list[list[str | None]]:
        self.send(sql)
        result = self.receive()
        if result.error:
            raise RuntimeError(f"error {result.error} in: {sql}")
        return result.rows
