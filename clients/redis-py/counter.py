from connect import connect


def count(client, settings, key, ledger, op_id):
    """Counts one hit and writes its id to the ledger. Returns (count, server_id)."""
    return client.eval(settings.lua("ledger"), 2, key, ledger, op_id)


def open_app(settings):
    client = connect(settings)
    return lambda key, ledger, op_id: count(client, settings, key, ledger, op_id)
