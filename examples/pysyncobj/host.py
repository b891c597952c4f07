"""The clock, random numbers, files and logger of one server.

The library has no interface for these, so the adapter rebinds names in its modules. The library's
own journal and snapshot code still decides what is written, and in which order.
"""

import gzip
import io
import logging
from collections.abc import Iterator
from contextlib import contextmanager
from random import Random
from types import SimpleNamespace
from typing import Any

from pysyncobj import journal, serializer, syncobj

Json = dict[str, Any]

# A gzip header contains the time, which would make snapshots differ between replays.
vars(gzip).update(time=SimpleNamespace(time=lambda: 0))
# No thread sleeps between ticks, so no pipe has to wake one.
syncobj.PIPE_NOTIFIER_ENABLED = False
logging.root.setLevel(logging.DEBUG)


class Host:
    def __init__(self, seed: int, files: dict[str, str], syncs: bool) -> None:
        self.random = Random(seed)
        self.files = {name: bytes.fromhex(data) for name, data in files.items()}
        self.syncs = syncs
        self.busy_ms = 0  # the time spent inside calls
        self.outputs: list[Json] = []
        self.log_lines = LogLines(self)

    def emit(self, tag: str, **fields: object) -> None:
        self.outputs.append({"_tag": tag, **fields})

    @contextmanager
    def running(self, now_ms: int) -> Iterator[None]:
        """Connects the library to this host for one call. An exception becomes the output Fail."""
        vars(syncobj).update(
            monotonicTime=lambda: (now_ms + self.busy_ms) / 1000,
            random=self.random,
            os=SimpleNamespace(path=SimpleNamespace(isfile=lambda name: name in self.files)),
        )
        vars(journal).update(
            open=self.open,
            shutil=SimpleNamespace(move=self.rename),
            ResizableFile=lambda name, defaultContent: MappedFile(self, name, defaultContent),
        )
        vars(serializer).update(open=self.open, atomicReplace=self.rename)
        logging.root.handlers = [self.log_lines]
        self.outputs = []
        try:
            yield
        except Exception as error:
            self.emit("Fail", why=repr(error))

    def open(self, name: str, mode: str) -> io.BytesIO:
        return io.BytesIO(self.files[name]) if mode == "rb" else TemporaryFile(self, name)

    def rename(self, source: str, target: str) -> None:
        self.store(target, self.files.pop(source))

    def store(self, name: str, content: bytes) -> None:
        self.files[name] = content
        self.emit("Write", file=name, data=content.hex())
        if self.syncs:
            self.emit("Sync")


class LogLines(logging.Handler):
    """Reports the library's log lines. Raises the exceptions that it only logs, such as an unreadable snapshot."""

    def __init__(self, host: Host) -> None:
        super().__init__()
        self.host = host

    def emit(self, record: logging.LogRecord) -> None:
        self.host.emit("Log", text=record.getMessage())
        if record.exc_info and record.exc_info[1]:
            raise record.exc_info[1]


class TemporaryFile(io.BytesIO):
    """Stays in memory until it is renamed, because recovery never reads temporary files."""

    def __init__(self, host: Host, path: str) -> None:
        self.host, self.path = host, path

    def write(self, data: Any) -> int:
        count = super().write(data)
        self.host.files[self.path] = self.getvalue()
        return count


class MappedFile:
    """Replaces the memory map under the library's journal."""

    def __init__(self, host: Host, name: str, header: bytes) -> None:
        self.host, self.name = host, name
        self.content = bytearray(host.files.get(name, header))

    def read(self, offset: int, size: int) -> bytes:
        return bytes(self.content[offset : offset + size])

    def write(self, offset: int, data: bytes) -> None:
        self.content[offset : offset + len(data)] = data
        self.host.store(self.name, bytes(self.content))

    def flush(self) -> None:
        self.host.emit("Sync", file=self.name)
