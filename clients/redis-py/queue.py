from connect import connect
from consumers import GROUP, consume_stream, stream_of


def open_app(settings):
    # The client takes a connection from its pool for each command, so consumers can share it.
    client = connect(settings)

    def add(key, _ledger, op_id):
        return client.eval(settings.lua("queue"), 1, stream_of(key), op_id)

    def consume(key, stop):
        stream = stream_of(key)

        def read(start):
            reply = client.xreadgroup(GROUP, "c0", {stream: start}, count=200, block=250)
            return [(entry_id, fields["op"]) for _, entries in reply for entry_id, fields in entries]

        consume_stream(
            create_group=lambda: client.xgroup_create(stream, GROUP, id="0"),
            read=read,
            acknowledge=lambda entry_ids: client.xack(stream, GROUP, *entry_ids),
            stop=stop,
        )

    add.consume = consume
    return add
