"""Writes with SQLAlchemy through some faults, and prints the acknowledged entries that are gone.

usage: ledger.py VARIABLE STEP...

A step is a fault, or a number of commits to wait for. VARIABLE has the URL for the final read.
"""

import json
import os
import subprocess
import sys
import threading
import time
import uuid

from sqlalchemy import Engine, create_engine, exc, select
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column


class Base(DeclarativeBase):
    pass


class Entry(Base):
    __tablename__ = "entries"
    name: Mapped[str] = mapped_column(primary_key=True)


def engine(variable: str) -> Engine:
    return create_engine(os.environ[variable].replace("://", "+psycopg://"))


def write(database: Engine) -> None:
    while not done.is_set():
        name = f"entry-{uuid.uuid4().hex}"
        try:
            with Session(database) as session, session.begin():
                session.add(Entry(name=name))
            acknowledged.append(name)
        except exc.OperationalError:
            time.sleep(0.05)


acknowledged: list[str] = []
done = threading.Event()
primary = engine("DATABASE_URL")
engines = [primary, primary.execution_options(isolation_level="AUTOCOMMIT")] * 2
writers = [threading.Thread(target=write, args=[each], daemon=True) for each in engines]
for writer in writers:
    writer.start()
for step in sys.argv[2:]:
    if step.isdigit():
        goal = len(acknowledged) + int(step)
        while len(acknowledged) < goal:
            time.sleep(0.01)
    else:
        subprocess.run(["splitbrain-live", "fault", step], check=True)
done.set()
for writer in writers:
    writer.join()
with Session(engine(sys.argv[1])) as reader:
    lost = set(acknowledged) - set(reader.scalars(select(Entry.name)))
print(json.dumps({"acknowledged": len(acknowledged), "lost": sorted(lost)}))
