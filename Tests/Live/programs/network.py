"""Asserts what clients see of the network. Commits five times, of which the last is lost."""

import os
import select
import socket
import subprocess
import time
import unittest
from urllib.parse import urlsplit

import psycopg
from psycopg.pq import ExecStatus

check = unittest.TestCase()
US, EU = (urlsplit(os.environ[f"DATABASE_URL_{name}"]).port for name in ["US", "EU_WEST_1"])


def live(*arguments: str) -> None:
    subprocess.run(["splitbrain-live", *arguments], check=True)


def connect(options: str = "") -> psycopg.Connection:
    return psycopg.connect(options, autocommit=True)


def await_backend(condition: str) -> None:
    with connect() as watcher:
        while not watcher.execute(f"SELECT 1 FROM pg_stat_activity WHERE {condition}").fetchone():
            time.sleep(0.05)


def the_server_waits_for_a_slow_reader() -> None:
    query = "COPY (SELECT repeat('x', 99999) FROM generate_series(1, 500)) TO STDOUT"
    with connect() as reader, reader.cursor().copy(query) as copy:
        await_backend("wait_event = 'ClientWrite' AND now() - query_start > '1s'")
        check.assertEqual(sum(map(len, copy)), 50_000_000)


def a_partition_drops_packets() -> None:
    connection = connect("tcp_user_timeout=300")
    live("fault", "cut-clients: us")
    check.assertRaisesRegex(psycopg.OperationalError, "timed out", connection.execute, "SELECT 1")
    check.assertRaises(TimeoutError, socket.create_connection, ("127.0.0.1", US), 0.2)
    live("fault", "heal")


def a_copy_ends_with_one_answer_or_two() -> None:
    with connect() as connection:
        connection.execute("CREATE VIEW recent AS TABLE entries")
        for table in ["entries", "recent"]:
            connection.pgconn.send_query_params(f"COPY {table} FROM STDIN".encode(), [])
            check.assertEqual(connection.pgconn.get_result().status, ExecStatus.COPY_IN)
            connection.pgconn.put_copy_data(b"copied\n")
            connection.pgconn.put_copy_end()
            while connection.pgconn.get_result():
                pass
            # libpq would take a second ReadyForQuery for the answer to its next request.
            select.select([connection], [], [], 0.2)
            connection.pgconn.consume_input()
            connection.pgconn.is_busy()
            connection.pgconn.exec_(f"INSERT INTO entries VALUES ('{table}')".encode())


def an_outage_interrupts_a_pipeline_and_refuses_clients() -> None:
    live("wait")
    live("fault", "isolate: us")
    pipeline = psycopg.pq.PGconn.connect(b"")
    pipeline.enter_pipeline_mode()
    for sql in [b"INSERT INTO entries SELECT 'piped' FROM pg_sleep(0.1)", b"SELECT pg_sleep(999)"]:
        pipeline.send_query_params(sql, [])
        pipeline.pipeline_sync()
    results = [pipeline.get_result() for _ in range(3)]
    check.assertEqual(results[2].status, ExecStatus.PIPELINE_SYNC)
    live("fault", "outage: us")
    for port in [US, int(os.environ["PGPORT"])]:
        check.assertRaises(ConnectionRefusedError, socket.create_connection, ("127.0.0.1", port))
    live("fault", "promote: eu-west-1")
    with connect(f"host=127.0.0.1,127.0.0.1 port={US},{EU}") as connection:
        check.assertEqual(connection.info.port, EU)


the_server_waits_for_a_slow_reader()
a_partition_drops_packets()
a_copy_ends_with_one_answer_or_two()
an_outage_interrupts_a_pipeline_and_refuses_clients()
