"""Each step writes a row into PostgreSQL, and changes the configuration that Patroni keeps in ZooKeeper."""
import json
import sys
import time
import urllib.request

import psycopg2

primary, configuration, command = sys.argv[1:4]


def lag(step):
    """A setting with another value in each step."""
    return {"maximum_lag_on_failover": 1_000_000 + step}


def execute(statement, *values):
    """The rows of a statement, which is repeated until there is a primary server."""
    while True:
        try:
            with psycopg2.connect(primary) as connection, connection.cursor() as cursor:
                cursor.execute(statement, values)
                return cursor.fetchall()
        except (psycopg2.OperationalError, psycopg2.InterfaceError):
            time.sleep(0.1)


def configure(step):
    """Changes the configuration, and repeats that while Patroni has no connection to ZooKeeper."""
    while True:
        try:
            request = urllib.request.Request(configuration, json.dumps(lag(step)).encode(), method="PATCH")
            return urllib.request.urlopen(request).close()
        except OSError:
            time.sleep(0.1)


if command == "work":
    execute("CREATE TABLE IF NOT EXISTS steps (step integer PRIMARY KEY); SELECT 1")
    for step in map(int, sys.stdin):
        execute("INSERT INTO steps VALUES (%s) ON CONFLICT (step) DO UPDATE SET step = excluded.step RETURNING step", step)
        configure(step)
        print("done", step, flush=True)
else:
    steps = int(sys.argv[4])
    [(rows,)] = execute("SELECT count(*) FROM steps WHERE step BETWEEN 1 AND %s", steps)
    assert rows == steps, f"{rows} of {steps} rows are there"
    with urllib.request.urlopen(configuration) as answer:
        found = json.load(answer)
    assert lag(steps).items() <= found.items(), f"the configuration is that of another step: {found}"
