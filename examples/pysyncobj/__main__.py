"""An adapter for PySyncObj, as a subject with the part "log" (docs/replicated-logs.md).

This file talks to zoocheck, server.py uses the library, and host.py replaces its clock and files.

    sh node_modules/zoocheck/examples/pysyncobj/build.sh
    npx zoocheck campaign --subject pysyncobj

WITHOUT in the environment turns off a comma-separated list of FEATURES, so that a frequent bug
does not hide the others.

The library never syncs its files while it runs. The adapter syncs each write, so a simulated power
loss is only a process crash. WITHOUT=sync tests real power losses.
"""

import json
import os
import sys

from host import Host, Json
from pysyncobj import SyncObj
from server import Server

FEATURES = {"reads", "snapshots", "sync", "transfers"}
WITHOUT = set(os.environ.get("WITHOUT", "").split(",")) - {""}
PARTS = {
    "parts": ["log"],
    "keepsState": True,
    "needsOrderedLinks": True,
    "deliversOnce": True,
    "supportsReads": "reads" not in WITHOUT,
    "supportsTransfers": "transfers" not in WITHOUT and hasattr(SyncObj, "transferLeadership"),
}


def main() -> None:
    if not WITHOUT <= FEATURES:
        sys.exit(f"WITHOUT accepts only {','.join(sorted(FEATURES))}")
    servers: dict[int, Server] = {}

    def answer(request: Json) -> Json:
        if request["call"] == "parts":
            return PARTS
        if request["call"] == "start":
            settings, files = request["settings"], request["recovered"]["files"]
            host = Host(settings["seed"], files, syncs="sync" not in WITHOUT)
            with host.running(now_ms=0):
                servers[request["server"]] = Server(host, settings, "snapshots" not in WITHOUT)
        else:
            server = servers[request["server"]]
            host = server.host
            with host.running(request["input"]["nowMs"]):
                server.step(request["input"])
        return {"outputs": host.outputs}

    for line in sys.stdin:
        print(json.dumps(answer(json.loads(line))), flush=True)


main()
