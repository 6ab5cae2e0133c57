"""What cannot be simulated is unknown, with its place. The clock and randomness can be."""

import itertools
import os
import random
import secrets
import threading
import time
import uuid
from collections.abc import Callable
from datetime import datetime, timedelta
from time import time as seconds

import psycopg
import pytest
import splitbrain
from splitbrain import _worker

SCHEMA = "CREATE TABLE notes (id serial PRIMARY KEY, body text)"
COUNTER = itertools.count()
DEFAULTS = {"at": datetime.now}


def send(sql: str, *values: object) -> None:
    with psycopg.connect(os.environ["DATABASE_URL"]) as connection:
        connection.execute(sql, values)


def counts_in_memory() -> None:
    send("INSERT INTO notes (body) VALUES (%s)", str(next(COUNTER)))


def starts_a_thread() -> None:
    threading.Thread(target=int).start()


def listens() -> None:
    send("LISTEN news")


def spins() -> None:
    while True:
        pass


def nests_connections() -> None:
    with psycopg.connect(os.environ["DATABASE_URL"]) as connection:
        connection.execute("INSERT INTO notes DEFAULT VALUES")
        send("INSERT INTO notes DEFAULT VALUES")


@pytest.mark.parametrize(
    "function, words",
    [
        (counts_in_memory, "not deterministic"),
        (starts_a_thread, "starts a thread"),
        (listens, "LISTEN is not supported"),
        (spins, "has hung"),
        (nests_connections, "second connection"),
    ],
)
def test_an_obstacle_is_unknown(
    function: Callable[[], None],
    words: str,
    database: Callable[[str], str],
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    if function is spins:
        monkeypatch.setattr(_worker, "SECONDS_UNTIL_HUNG", 1)
    threads = threading.active_count()
    with pytest.raises(
        splitbrain.Failure, match=f"{function.__name__}, at {__file__}:.*{words}"
    ) as failure:
        splitbrain.check(function, database=database(SCHEMA))
    assert failure.value.verdict == "unknown"
    assert threading.active_count() == threads


def test_the_clock_and_randomness_repeat_and_are_restored(database: Callable[[str], str]) -> None:
    def write() -> None:
        start = DEFAULTS["at"]()
        time.sleep(600)
        assert datetime.now() - start >= timedelta(minutes=10)
        drawn = [
            seconds(),
            uuid.uuid4(),
            secrets.token_hex(),
            random.random(),
            random.randint(0, 9**9),
        ]
        send("INSERT INTO notes (body) VALUES (%s)", str([*drawn, random.Random().random()]))

    def all_differ() -> None:
        with psycopg.connect(os.environ["DATABASE_URL"]) as connection:
            bodies = connection.execute("SELECT body FROM notes").fetchall()
        assert len(set(bodies)) == len(bodies)

    before = [
        time.time,
        seconds,
        os.urandom,
        datetime.now,
        DEFAULTS["at"],
        random.random,
        random.getstate(),
    ]
    splitbrain.check(write, rules=[all_differ], database=database(SCHEMA))
    assert [
        time.time,
        seconds,
        os.urandom,
        datetime.now,
        DEFAULTS["at"],
        random.random,
        random.getstate(),
    ] == before


def test_a_connection_that_misses_the_redirection_changes_nothing(
    database: Callable[[str], str],
) -> None:
    url = database(SCHEMA)

    def write() -> None:
        with psycopg.connect(url) as connection:
            connection.execute("INSERT INTO notes DEFAULT VALUES")

    assert splitbrain.Application(write, database=url).explore().verdict != "holds"
    with psycopg.connect(url) as connection:
        assert connection.execute("SELECT count(*) FROM notes").fetchone() == (0,)


def test_a_refusal_that_never_occurs_is_no_pass(database: Callable[[str], str]) -> None:
    app = splitbrain.Application(
        lambda: send("INSERT INTO notes DEFAULT VALUES"),
        refusals=[KeyError],
        database=database(SCHEMA),
    )
    with pytest.raises(splitbrain.Failure, match="no call raised KeyError"):
        app.explore().require()


def test_a_mistake_in_the_design_is_an_error(database: Callable[[str], str]) -> None:
    app = splitbrain.Application(counts_in_memory, database=database(SCHEMA))
    with pytest.raises(splitbrain.ScenarioError, match="crtd"):
        app.explore(strategy={"kind": "crtd"})


def test_a_conflict_hides_no_other_rule(database: Callable[[str], str]) -> None:
    """Two calls break the first rule, and only three break the second."""

    def count() -> int:
        with psycopg.connect(os.environ["DATABASE_URL"]) as connection:
            return connection.execute("SELECT count(*) FROM notes").fetchall()[0][0]

    def write_first() -> None:
        if count() == 0:
            send("INSERT INTO notes DEFAULT VALUES")

    def at_most_one() -> None:
        assert count() <= 1

    def at_most_two() -> None:
        assert count() <= 2

    url = database(SCHEMA)
    both = splitbrain.Application(write_first, rules=[at_most_one, at_most_two], database=url)
    assert both.explore().verdict_on("at_most_two") == "violated"
    alone = splitbrain.Application(write_first, rules=[at_most_one], database=url).explore()
    assert (alone.verdict, alone.verdict_on("no-errors")) == ("violated", "unknown")
