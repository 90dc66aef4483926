"""Lets a browser on this machine reach a port in a lab."""
import asyncio
import contextlib
import ctypes
import os
import socket

from page import Failure


async def copy(reader, writer):
    with contextlib.closing(writer), contextlib.suppress(OSError):
        while data := await reader.read(65536):
            writer.write(data)
            await writer.drain()


def forward(host, port):
    async def connect(from_browser, to_browser):
        from_host, to_host = await asyncio.open_connection(host.addresses[0], port)
        await asyncio.gather(copy(from_browser, to_host), copy(from_host, to_browser))

    async def serve():
        await (await asyncio.start_server(connect, sock=listener)).serve_forever()

    listener = socket.create_server(("127.0.0.1", 0))
    if not host.group.runs() or ctypes.CDLL(None).setns(os.open(host.lab.folder / "network", os.O_RDONLY), 0):
        raise Failure(f"{host.name} cannot be reached.")
    print(f"127.0.0.1:{listener.getsockname()[1]}", flush=True)
    asyncio.run(serve())
