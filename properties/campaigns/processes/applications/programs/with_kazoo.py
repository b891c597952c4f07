"""Each step creates a node under a lock, and waits until a watch reports it. An ephemeral node shows that the session goes on."""
import sys
import threading

from kazoo.client import KazooClient
from kazoo.exceptions import NodeExistsError

addresses, command = sys.argv[1:3]
client = KazooClient(hosts=addresses)
client.start()


def create(path, **options):
    try:
        client.retry(client.create, path, **options)
    except NodeExistsError:
        pass  # An earlier attempt has created it, and its answer was lost.


def work():
    create("/steps")
    create("/session", ephemeral=True)
    reported = set()
    change = threading.Condition()

    @client.ChildrenWatch("/steps")
    def on_change(children):
        with change:
            reported.update(children)
            change.notify()

    for step in map(str.strip, sys.stdin):
        with client.Lock("/lock"):
            create(f"/steps/{step}")
        with change:
            change.wait_for(lambda: step in reported)
        assert client.retry(client.exists, "/session"), "the session has ended"
        print("done", step, flush=True)


def check(steps):
    missing = {str(step) for step in range(1, steps + 1)} - set(client.get_children("/steps"))
    assert not missing, f"missing: {missing}"
    assert not client.exists("/session"), "the session was closed, and its node is there"


if command == "work":
    work()
else:
    check(int(sys.argv[3]))
client.stop()
