"""A small client of Nacos' gRPC protocol. It uses Debian's h2, which works with any Python."""
import collections
import contextlib
import importlib
import json
import queue
import selectors
import socket
import struct
import sys
import threading

from clients import LIBRARIES
from harness import DEADLINE, until

sys.path.append(LIBRARIES)
H2Connection = importlib.import_module("h2.connection").H2Connection
events = importlib.import_module("h2.events")


def field(number, value):
    out, size = bytes([number << 3 | 2]), len(value)
    while size > 127:
        out, size = out + bytes([size & 127 | 128]), size >> 7
    return out + bytes([size]) + value


def fields_in(data):
    out = {}
    while data:
        start = next(at for at in range(1, 9) if data[at] < 128) + 1
        end = start + sum((byte & 127) << 7 * place for place, byte in enumerate(data[1:start]))
        out[data[0] >> 3], data = data[start:end], data[end:]
    return out


def framed(data):
    return struct.pack(">BI", 0, len(data)) + data


def message(kind, body, token=""):
    text = body if isinstance(body, str) else json.dumps(body)
    metadata = field(3, kind.encode()) + field(7, field(1, b"accessToken") + field(2, token.encode()))
    return framed(field(2, metadata) + field(3, field(2, text.encode())))


def read_forever():
    while True:
        for key, _ in SELECTOR.select():
            key.data()


# One thread reads for all clients, because a thousand would distort the benchmark.
SELECTOR = selectors.EpollSelector()
threading.Thread(target=read_forever, daemon=True).start()


class NacosClient:
    """It collects the pushes, and acknowledges them unless `is_silent`. Messages have their type in "kind"."""

    def __init__(self, http_port, token="", host="127.0.0.1"):
        self.token, self.stream, self.pushes, self.is_silent = token, None, [], False
        self.socket = socket.create_connection((host, http_port + 1000))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.lock = threading.Condition()
        self.buffers, self.results = collections.defaultdict(bytes), {}
        self.http2 = H2Connection()
        self.http2.initiate_connection()
        self.ended = threading.Event()
        SELECTOR.register(self.socket, selectors.EVENT_READ, self._read)

    def set_up(self):
        until(lambda: self.call("ServerCheckRequest")["success"], "the node serves")
        with self.lock:
            self.stream = self._open("/BiRequestStream/requestBiStream")
            self._send(self.stream, message("ConnectionSetupRequest", {"clientVersion": "test"}))
        return self

    def raw(self, data, method="/Request/request"):
        """Returns the response, or the gRPC status if there is none."""
        with self.lock:
            stream = self._open(method)
            self._send(stream, data, end=True)
        return self.results[stream].get(timeout=DEADLINE)

    def call(self, kind, **body):
        """Like real clients, it repeats a request for which the node was too slow."""
        for _ in range(30):
            response = self.raw(message(kind, body, self.token))
            if response["errorCode"] != 503:
                break
        return response

    def ok(self, kind, **body):
        response = self.call(kind, **body)
        assert (response["resultCode"], response["errorCode"], response["success"]) == (200, 0, True), response
        return response

    def listen(self, *contexts, listen=True):
        return self.ok("ConfigBatchListenRequest", listen=listen, configListenContexts=contexts)["changedConfigs"]

    def pushed(self, kind):
        return [one for one in self.pushes if one["kind"] == kind]

    def close(self):
        with contextlib.suppress(OSError):
            self.socket.shutdown(socket.SHUT_RDWR)
        assert self.ended.wait(DEADLINE)
        self.socket.close()

    def _open(self, method):
        stream = self.http2.get_next_available_stream_id()
        self.results[stream] = queue.SimpleQueue()
        self.http2.send_headers(stream, [(":method", "POST"), (":scheme", "http"), (":path", method),
                                         (":authority", "nacos"), ("content-type", "application/grpc")])
        return stream

    def _send(self, stream, data, end=False):
        for at in range(0, len(data) + 1, 8192):
            # Large requests leave room in the window, so that the reader never waits here.
            assert not end or self.lock.wait_for(lambda: self.http2.local_flow_control_window(stream) > 20000, DEADLINE)
            self.http2.send_data(stream, data[at:at + 8192], end_stream=end and at + 8192 > len(data))
            self.socket.sendall(self.http2.data_to_send())

    def _read(self):
        with self.lock, contextlib.suppress(OSError):
            if data := self.socket.recv(65536):
                for event in self.http2.receive_data(data):
                    if isinstance(event, events.DataReceived):
                        self.http2.acknowledge_received_data(event.flow_controlled_length, event.stream_id)
                        self._receive(event.stream_id, event.data)
                    elif isinstance(event, events.TrailersReceived):
                        self.results[event.stream_id].put(int(dict(event.headers)[b"grpc-status"]))
                self.socket.sendall(self.http2.data_to_send())
                self.lock.notify_all()
                return
        SELECTOR.unregister(self.socket)
        self.ended.set()

    def _receive(self, stream, data):
        data = self.buffers[stream] + data
        while len(data) >= (end := 5 + int.from_bytes(data[1:5], "big")):
            payload, data = fields_in(data[5:end]), data[end:]
            body = {"kind": fields_in(payload[2])[3].decode(), **json.loads(fields_in(payload[3])[2])}
            self.results[stream].put(body)
            if stream == self.stream:
                self.pushes.append(body)
                if not self.is_silent:
                    kind = body["kind"].replace("Request", "Response")
                    self._send(stream, message(kind, {"requestId": body["requestId"], "resultCode": 200}))
        self.buffers[stream] = data
