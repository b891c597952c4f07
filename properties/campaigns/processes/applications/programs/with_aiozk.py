"""Each step creates a node, and waits until a watch reports it. An ephemeral node shows that the session goes on."""
import asyncio
import sys

import aiozk


async def answered(request, *arguments, **options):
    """The answer to a request, which is repeated when its server dies."""
    while True:
        try:
            return await request(*arguments, **options)
        except aiozk.exc.TimeoutError:
            pass
        except aiozk.exc.NodeExists:
            return None  # An earlier attempt has created it, and its answer was lost.


async def work(client):
    await answered(client.create, "/steps")
    await answered(client.create, "/session", ephemeral=True)
    while line := await asyncio.to_thread(sys.stdin.readline):
        path = f"/steps/{line.strip()}"
        created = client.wait_for_events([aiozk.WatchEvent.CREATED], path)
        assert not await answered(client.exists, path, watch=True)
        await answered(client.create, path)
        await created
        assert await answered(client.exists, "/session"), "the session has ended"
        print("done", line.strip(), flush=True)


async def check(client, steps):
    missing = {str(step) for step in range(1, steps + 1)} - set(await client.get_children("/steps"))
    assert not missing, f"missing: {missing}"
    assert not await client.exists("/session"), "the session was closed, and its node is there"


async def main(addresses, command, *steps):
    client = aiozk.ZKClient(addresses)
    await client.start()
    await (work(client) if command == "work" else check(client, int(steps[0])))
    await client.close()


asyncio.run(main(*sys.argv[1:]))
