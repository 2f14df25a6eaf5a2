from redis import Redis
from redis.backoff import NoBackoff
from redis.cluster import RedisCluster
from redis.retry import Retry
from redis.sentinel import Sentinel


def connect(settings):
    """A new client. `settings.options` are redis-py's own arguments; empty for its defaults."""
    options = with_retry(settings.options)
    for_sentinels = with_retry(options.pop("sentinel_kwargs", {}))
    tls = tls_arguments(settings.tls)
    arguments = {"decode_responses": True, **settings.login, **tls, **options}
    if settings.mode == "cluster":
        return RedisCluster(host=settings.host, port=settings.port, **arguments)
    if settings.mode == "sentinel":
        sentinel_kwargs = {**settings.sentinel_login, **tls, **for_sentinels}
        sentinel = Sentinel(settings.sentinels, sentinel_kwargs=sentinel_kwargs)
        return sentinel.master_for(settings.master_name, **arguments)
    return Redis(host=settings.host, port=settings.port, **arguments)


def with_retry(options):
    """The option `retry.retries: N` stands for `retry=Retry(NoBackoff(), N)`."""
    if "retry" not in options:
        return dict(options)
    return {**options, "retry": Retry(NoBackoff(), options["retry"]["retries"])}


def tls_arguments(tls):
    if not tls:
        return {}
    return {
        "ssl": True,
        "ssl_ca_certs": tls.ca,
        "ssl_certfile": tls.cert,
        "ssl_keyfile": tls.key,
        # Servers announce pod addresses, which no certificate names. The CA is still checked.
        "ssl_check_hostname": False,
    }
