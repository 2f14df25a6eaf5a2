"""The HTTP side of the Python app; it knows no Redis library. Usage: python3 server.py [APP_FOLDER]

It loads APP_FOLDER/counter.py, or the file that RKC_WORKLOAD names. That has `open_app(settings)`,
which returns `hit(key, ledger, op_id)`, which returns `(count, server_id)`.
"""

import sys

del sys.path[0]  # this folder: see load_app

import functools
import hmac
import importlib.util
import json
import os
import re
import signal
import socket
import ssl
import tempfile
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from socketserver import TCPServer
from types import SimpleNamespace
from urllib.parse import parse_qs

env = os.environ
HERE = Path(__file__).parent


def load_app():
    folder = Path(sys.argv[1]) if len(sys.argv) > 1 else HERE
    mode = env["RKC_WORKLOAD"] if env.get("RKC_WORKLOAD") in ("queue", "pubsub") else "counter"
    # By path, and the folder last: queue.py must not hide the standard library's module.
    sys.path += [str(folder), str(HERE)]
    spec = importlib.util.spec_from_file_location(f"app_{mode}", folder / f"{mode}.py")
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def nested(flat):
    """{"a.b": 1} becomes {"a": {"b": 1}}."""
    options = {}
    for name, value in flat.items():
        *path, last = name.split(".")
        functools.reduce(lambda parent, part: parent.setdefault(part, {}), path, options)[last] = value
    return options


def login(prefix):
    return {name: env.get(f"{prefix}_{name.upper()}") or None for name in ("username", "password")}


@functools.cache
def tls_files():
    """The paths of the CA, our certificate and its key: Python reads these only from files."""
    if not env.get("REDIS_TLS_CA"):
        return None
    folder = Path(tempfile.mkdtemp())
    files = SimpleNamespace(ca=None, cert=None, key=None)
    for name in ("ca", "cert", "key"):
        if pem := env.get(f"REDIS_TLS_{name.upper()}"):
            (folder / name).write_text(pem)
            setattr(files, name, str(folder / name))
    return files


def sentinel_login(sentinel, tls):
    """Sentinels without a password of their own get the servers' login, if they ask for one."""
    if "SENTINEL_PASSWORD" in env or not env.get("REDIS_PASSWORD"):
        return login("SENTINEL")
    connection = socket.create_connection(sentinel, timeout=5)
    if tls:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.load_verify_locations(tls.ca)
        if tls.cert:
            context.load_cert_chain(tls.cert, tls.key)
        connection = context.wrap_socket(connection)
    with connection:
        connection.sendall(b"PING\r\n")
        return login("REDIS") if connection.recv(64).startswith(b"-NOAUTH") else {}


def settings_for(master_name):
    mode = env["REDIS_MODE"]
    addresses = env["REDIS_SENTINELS"].split(",") if mode == "sentinel" else []
    sentinels = [(host.strip(), int(port)) for host, port in (a.rsplit(":", 1) for a in addresses)]
    return SimpleNamespace(
        mode=mode,
        host=env.get("REDIS_HOST"),
        port=int(env.get("REDIS_PORT") or 6379),
        login=login("REDIS"),
        tls=tls_files(),
        sentinels=sentinels,
        master_name=master_name,
        sentinel_login=sentinel_login(sentinels[0], tls_files()) if sentinels else {},
        options=nested(json.loads(env.get("CLIENT_OPTIONS") or "{}")),
        lua=functools.cache(lambda name: (HERE / f"{name}.lua").read_text()),
    )


app = load_app()
opened = {}
opening = threading.Lock()


def app_for(key):
    """One app for each master of the Sentinels: a key that ends in @NAME belongs to that master."""
    named = env["REDIS_MODE"] == "sentinel" and re.search(r"@([^@]+)$", key)
    master_name = named[1] if named else env.get("REDIS_MASTER_NAME")
    with opening:
        if master_name not in opened:
            opened[master_name] = app.open_app(settings_for(master_name))
        return opened[master_name]


def has_token(headers):
    token, given = env.get("RKC_TOKEN"), headers.get("authorization", "")
    return bool(token) and hmac.compare_digest(given.encode(), f"Bearer {token}".encode())


def tell_deliveries(query):
    """With a queue, hit.consume(key, stop) runs a key's consumer."""
    keys = query.get("key", [])
    if not all(key.startswith(f"rkc:{env['RKC_RUN_ID']}:") for key in keys):
        return 403, "the key does not belong to this run", {}
    after = int(query.get("after", ["0"])[0])
    report = importlib.import_module("consumers").deliveries(
        keys, after, lambda key, stop: app_for(key).consume(key, stop)
    )
    return 200, json.dumps(report), {}


def answer(url, headers):
    path, _, query = url.partition("?")
    if path == "/healthz":
        return 200, "ok", {}
    if not has_token(headers):
        return 401, "this needs the run's token", {}
    if path == "/deliveries":
        return tell_deliveries(parse_qs(query))
    if path != "/":
        return 404, "GET /?key=K or GET /healthz", {}
    key = parse_qs(query).get("key", [""])[0]
    if not key.startswith(f"rkc:{env['RKC_RUN_ID']}:"):
        return 403, "the key does not belong to this run", {}
    op_id = headers.get("x-op-id", "")
    if not re.fullmatch(r"[!-~]{1,16}", op_id):
        return 400, "x-op-id must be 1..16 visible ASCII characters", {}
    # The ledger has to be in the counter's slot.
    ledger = f"{key}:ledger" if re.match(r"[^{]*\{[^}]+\}", key) else f"{{{key}}}:ledger"
    try:
        count, server_id = app_for(key)(key, ledger, op_id)
    except Exception as error:
        # A library's error does not prove that the write was not applied.
        name = getattr(error, "code", None) or type(error).__name__
        return 503, str(error), {"x-outcome": "indeterminate", "x-error": name}
    outcome = {"x-outcome": "ok", **({"x-node": server_id} if server_id else {})}
    return 200, f"I have been hit {count} times since deployment.", outcome


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    wbufsize = -1

    def do_GET(self):
        status, text, headers = answer(self.path, self.headers)
        body = f"{text}\n".encode()
        self.send_response_only(status)
        self.send_header("content-type", "text/plain; charset=utf-8")
        for name, value in {"content-length": len(body), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)


class Server(ThreadingHTTPServer):
    request_queue_size = 512

    def server_bind(self):
        # HTTPServer's own looks up this host's name, which can take seconds in a pod.
        TCPServer.server_bind(self)

    def handle_error(self, request, client_address):
        # A caller that gave up has closed its connection.
        if not isinstance(sys.exc_info()[1], ConnectionError):
            super().handle_error(request, client_address)


signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
server = Server((env.get("LISTEN_HOST", ""), int(env.get("PORT", 5000))), Handler)
print(f"listening on {server.server_address[1]}", flush=True)
server.serve_forever()
