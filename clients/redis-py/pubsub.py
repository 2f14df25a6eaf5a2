import sys
import threading
import time

from connect import connect
from counter import count

HEAR_WITHIN_S = 0.5


class NotHeard(Exception):
    code = "not-heard"


def keep_listening(error, _pubsub, _thread):
    """Without a handler, the first error ends the listener's thread."""
    print(f"subscriber: {error}", file=sys.stderr)
    time.sleep(0.1)


def open_app(settings):
    """Counts a hit, publishes its id on the channel named like its key, and answers once the
    subscriber has heard it. Each channel is subscribed to once: to stay subscribed is the
    library's job."""
    client = connect(settings)
    waiting = {}
    channels = set()
    subscribing = threading.Lock()

    def on_message(message):
        if heard := waiting.get(message["data"]):
            heard.set()

    def subscribe(channel):
        with subscribing:
            if channel in channels:
                return
            # A PubSub object is not thread-safe, so each channel has its own.
            pubsub = client.pubsub()
            pubsub.subscribe(**{channel: on_message})
            pubsub.get_message(timeout=1)  # the confirmation
            pubsub.run_in_thread(sleep_time=1, daemon=True, exception_handler=keep_listening)
            channels.add(channel)

    def hit(key, ledger, op_id):
        subscribe(key)
        counted = count(client, settings, key, ledger, op_id)
        # The message may arrive before the reply to PUBLISH.
        heard = waiting[op_id] = threading.Event()
        try:
            client.publish(key, op_id)
            if heard.wait(HEAR_WITHIN_S):
                return counted
            raise NotHeard("the subscriber missed the message")
        finally:
            del waiting[op_id]

    return hit
