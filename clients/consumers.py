"""What the Python app's consumers share; it knows no Redis library. See docs/reference/workloads.md."""

import contextlib
import re
import threading
import time
import uuid

GROUP = "jobs"

instance = str(uuid.uuid4())
lock = threading.Lock()
running = {}
log = []
first = 0


def stream_of(key):
    """The stream has to be in the key's slot."""
    return f"{key}:{GROUP}" if re.match(r"[^{]*\{[^}]+\}", key) else f"{{{key}}}:{GROUP}"


def deliveries(keys, after, consume):
    """Runs consume(key, stop) for exactly these keys, and tells the deliveries after `after`."""
    global first
    with lock:
        for key in running.keys() - set(keys):
            running.pop(key)[1].set()
        for key in keys:
            if key not in running or not running[key][0].is_alive():
                stop = threading.Event()
                running[key] = threading.Thread(target=consume, args=(key, stop), daemon=True), stop
                running[key][0].start()
        dropped = min(len(log), max(0, after - first))
        del log[:dropped]
        first += dropped
        now = time.monotonic()
        jobs = [(op_id, round((now - at) * 1000)) for op_id, at in log]
        return {"instance": instance, "first": first, "jobs": jobs}


def consume_stream(create_group, read, acknowledge, stop):
    """A consumer of a stream. read(start) returns a list of (entry_id, op_id)."""
    # A reply or an XACK may be lost without an error, so once a second it reads what is pending.
    pending_at = 0
    while not stop.is_set():
        try:
            is_pending = time.monotonic() >= pending_at
            jobs = read("0" if is_pending else ">")
            # Noted in this process, where a failover cannot undo it.
            with lock:
                log.extend((op_id, time.monotonic()) for _, op_id in jobs)
            if jobs:
                acknowledge([entry_id for entry_id, _ in jobs])
            elif is_pending:
                pending_at = time.monotonic() + 1
        except Exception as error:
            if "NOGROUP" in str(error):
                # This fails until the first job has made the stream.
                with contextlib.suppress(Exception):
                    create_group()
            stop.wait(0.1)
