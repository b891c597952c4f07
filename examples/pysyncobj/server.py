"""One server: the library with an application and a simulated transport."""

import pickle
from functools import partial

from host import Host, Json
from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, SyncObjConsumer, replicated
from pysyncobj.node import Node
from pysyncobj.transport import Transport

# Slightly above the library's heartbeat period, so that a leader sends at every tick.
TICK_MS = 101


class Application(SyncObjConsumer):
    def __init__(self, host: Host) -> None:
        super().__init__()
        self.host = host
        self.values: list[int] = []

    @replicated
    def append(self, value: int) -> list[int]:
        self.values.append(value)
        self.host.emit("Deliver", value=value)
        return list(self.values)

    @replicated
    def read(self) -> list[int]:
        """Reads through the log, because a local read can be stale."""
        return list(self.values)

    def _serialize(self) -> list[int]:
        return self.values

    def _deserialize(self, values: list[int]) -> None:
        self.values = list(values)
        self.host.emit("Restore", values=values)


class Network(Transport):
    def __init__(self, host: Host) -> None:
        super().__init__(None, None, [])
        self.host = host

    def send(self, node: Node, message: Json) -> bool:
        data = pickle.dumps(message).hex()
        self.host.emit("Send", to=node.id, message=data, text=describe(message))
        # While its snapshot is unfinished, a leader sends empty chunks in a loop until a heartbeat
        # period has passed. That loop never ends if the clock stands still during a call.
        if "serialized" in message and message["serialized"] is None:
            self.host.busy_ms += TICK_MS
        return True

    def receive(self, node: Node, data: str) -> None:
        self._onMessageReceived(node, pickle.loads(bytes.fromhex(data)))

    def reconnect(self, node: Node) -> None:
        self._onNodeDisconnected(node)
        self._onNodeConnected(node)


class Server:
    def __init__(self, host: Host, settings: Json, compacts: bool) -> None:
        self.host, self.compacts = host, compacts
        self.application = Application(host)
        self.network = Network(host)
        config = SyncObjConf(
            autoTick=False,
            useFork=False,
            journalFile="journal",
            fullDumpFile="snapshot",
            logCompactionMinTime=float("inf"),
            appendEntriesUseBatch=not settings["variant"] & 1,
            # The default size never splits these short logs. 24 bytes end a batch after two values.
            appendEntriesBatchSizeBytes=24 if settings["variant"] & 2 else 2**16,
            onStateChanged=lambda _old, _new: self.report_leadership(),
        )
        # Integer ids hash alike in every process, which fixes the order of the library's sets.
        me = Node(settings["self"])
        peers = [Node(m["id"]) for m in settings["ensemble"]["members"] if m["id"] != me.id]
        self.raft = SyncObj(me, peers, config, [self.application], Node, self.network)
        self.journal_text = ""
        self.report_journal()
        self.tick()
        for peer in peers:
            self.network.reconnect(peer)
        self.await_tick()

    def step(self, event: Json) -> None:
        match event:
            case {"_tag": "Propose", "value": value}:
                self.application.append(value, callback=partial(self.reply, value))
            case {"_tag": "Read", "id": request_id}:
                self.application.read(callback=partial(self.reply, request_id))
            case {"_tag": "Received", "from": sender, "message": message}:
                self.network.receive(Node(sender), message)
            case {"_tag": "Disconnected", "from": peer}:
                self.network.reconnect(Node(peer))
            case {"_tag": "Command", "leader": leader}:
                self.raft.transferLeadership(Node(leader))
            case {"_tag": "Compact"} if self.compacts:
                self.raft.forceLogCompaction()
            case {"_tag": "TimerEnded"}:
                self.await_tick()
        # The library's own loop also ticks whenever a socket wakes it.
        self.tick()

    def tick(self) -> None:
        self.raft.doTick()
        self.report_journal()

    def report_journal(self) -> None:
        """The library logs only errors, so this line tells reports what a write has changed."""
        entries = self.raft._SyncObj__raftLog
        (_, first, _), (_, last, term) = entries[0], entries[-1]
        text = f"journal has entries {first} to {last}, last term {term}"
        if text != self.journal_text:
            self.journal_text = text
            self.host.emit("Log", text=text)

    def await_tick(self) -> None:
        self.host.emit("SetTimer", timer="tick", afterMs=TICK_MS)

    def report_leadership(self) -> None:
        if self.raft._isLeader():
            self.host.emit("Lead", epoch=self.raft._getTerm())

    def reply(self, request_id: int, values: list[int] | None, outcome: int) -> None:
        if outcome == FAIL_REASON.SUCCESS:
            self.host.emit("Reply", id=request_id, values=values)


LABELS = {
    "term": "term",
    "prevLogIdx": "after",
    "commit_index": "commit",
    "next_node_idx": "index",
    "request_id": "request",
    "log_idx": "index",
}


def describe(message: Json) -> str:
    """Summarizes a message for reports, as in "append_entries term 1 after 2 commit 2 +1"."""
    words = ["snapshot" if "serialized" in message else message["type"]]
    words += [f"{label} {message[key]}" for key, label in LABELS.items() if key in message]
    if message.get("entries"):
        words.append(f"+{len(message['entries'])}")
    if message.get("success") is False:
        words.append("no")
    return " ".join(words)
