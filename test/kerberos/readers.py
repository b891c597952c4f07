"""Logs in with kazoo at each server with each ticket cache, and prints one line with the nodes that each login can read."""

import os
import sys

from kazoo.client import KazooClient
from kazoo.exceptions import NoAuthError

servers, caches, nodes = sys.argv[1].split(","), sys.argv[2].split(","), int(sys.argv[3])


def can_read(client, node):
    try:
        client.get(f"/{node}")
        return True
    except NoAuthError:
        return False


for server in servers:
    for cache in caches:
        os.environ["KRB5CCNAME"] = cache
        client = KazooClient(server, timeout=120, sasl_options={"mechanism": "GSSAPI", "service": "zookeeper"})
        client.start(timeout=120)
        print(",".join(str(node) for node in range(nodes) if can_read(client, node)))
        client.stop()
        client.close()
