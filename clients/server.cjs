// The HTTP side of the Node apps; it knows no Redis library. Usage: node server.cjs [APP_FOLDER]
//
// It loads APP_FOLDER/counter.cjs, or the file that RKC_WORKLOAD names. That exports
// `open(settings)`, which resolves to `hit({ key, ledger, opId })`, which resolves to
// `[count, serverId]`.
const { createHash, timingSafeEqual } = require('node:crypto');
const { once } = require('node:events');
const { readFileSync } = require('node:fs');
const { createServer } = require('node:http');
const net = require('node:net');
const { join, resolve } = require('node:path');
const tls = require('node:tls');
const consumers = require('./consumers.cjs');

const { env } = process;
const mode = ['queue', 'bullmq', 'pubsub'].includes(env.RKC_WORKLOAD)
  ? env.RKC_WORKLOAD
  : 'counter';
const app = require(resolve(process.argv[2] ?? __dirname, `${mode}.cjs`));

/** `{ 'a.b': 1 }` becomes `{ a: { b: 1 } }`. */
function nested(flat) {
  const options = {};
  for (const [name, value] of Object.entries(flat)) {
    const path = name.split('.');
    let parent = options;
    for (const part of path.slice(0, -1)) {
      parent[part] ??= {};
      parent = parent[part];
    }
    parent[path.at(-1)] = value;
  }
  return options;
}

function address(text) {
  const at = text.lastIndexOf(':');
  return { host: text.slice(0, at).trim(), port: Number(text.slice(at + 1)) };
}

const login = (prefix) => ({
  username: env[`${prefix}_USERNAME`] || undefined,
  password: env[`${prefix}_PASSWORD`] || undefined,
});

/** Sentinels without a password of their own get the servers' login, if they ask for one. */
async function sentinelLogin(sentinel, secure) {
  if (env.SENTINEL_PASSWORD !== undefined || !env.REDIS_PASSWORD) return login('SENTINEL');
  const socket = secure ? tls.connect({ ...sentinel, ...secure }) : net.connect(sentinel);
  try {
    socket.write('PING\r\n');
    const [reply] = await once(socket, 'data', { signal: AbortSignal.timeout(5000) });
    return String(reply).startsWith('-NOAUTH') ? login('REDIS') : {};
  } finally {
    socket.destroy();
  }
}

async function settingsFor(masterName) {
  const secure = env.REDIS_TLS_CA
    ? {
        ca: env.REDIS_TLS_CA,
        cert: env.REDIS_TLS_CERT || undefined,
        key: env.REDIS_TLS_KEY || undefined,
        // Servers announce pod addresses, which no certificate names. The CA is still checked.
        checkServerIdentity: () => undefined,
      }
    : undefined;
  const sentinels =
    env.REDIS_MODE === 'sentinel' ? env.REDIS_SENTINELS.split(',').map(address) : [];
  return {
    mode: env.REDIS_MODE,
    host: env.REDIS_HOST,
    port: Number(env.REDIS_PORT || 6379),
    login: login('REDIS'),
    tls: secure,
    sentinels,
    masterName,
    sentinelLogin: sentinels.length > 0 ? await sentinelLogin(sentinels[0], secure) : {},
    options: nested(JSON.parse(env.CLIENT_OPTIONS || '{}')),
    consumers,
    lua: (name) => readFileSync(join(__dirname, `${name}.lua`), 'utf8'),
  };
}

const opened = new Map();

/** One app for each master of the Sentinels: a key that ends in `@NAME` belongs to that master. */
function appFor(key) {
  const named = env.REDIS_MODE === 'sentinel' ? /@([^@]+)$/.exec(key)?.[1] : undefined;
  const masterName = named ?? env.REDIS_MASTER_NAME;
  if (!opened.has(masterName)) {
    const opening = settingsFor(masterName).then(app.open);
    opened.set(masterName, opening);
    opening.catch((error) => {
      console.error(`cannot connect: ${error.message}`);
      opened.delete(masterName);
    });
  }
  return opened.get(masterName);
}

const digest = (text) => createHash('sha256').update(text).digest();
const hasToken = ({ authorization = '' }) =>
  Boolean(env.RKC_TOKEN) &&
  timingSafeEqual(digest(authorization), digest(`Bearer ${env.RKC_TOKEN}`));

async function answer({ method, url, headers }) {
  const [path, query] = url.split(/\?(.*)/s);
  if (method !== 'GET') return [405, 'only GET'];
  if (path === '/healthz') return [200, 'ok'];
  if (!hasToken(headers)) return [401, "this needs the run's token"];
  if (path === '/deliveries') return tellDeliveries(new URLSearchParams(query));
  if (path !== '/') return [404, 'GET /?key=K or GET /healthz'];
  const key = new URLSearchParams(query).get('key') ?? '';
  if (!key.startsWith(`rkc:${env.RKC_RUN_ID}:`))
    return [403, 'the key does not belong to this run'];
  const opId = headers['x-op-id'] ?? '';
  if (!/^[!-~]{1,16}$/.test(opId)) return [400, 'x-op-id must be 1..16 visible ASCII characters'];
  // The ledger has to be in the counter's slot.
  const ledger = /^[^{]*\{[^}]+\}/.test(key) ? `${key}:ledger` : `{${key}}:ledger`;
  try {
    const hit = await appFor(key);
    const [count, serverId] = await hit({ key, ledger, opId });
    const outcome = { 'x-outcome': 'ok', ...(serverId && { 'x-node': serverId }) };
    return [200, `I have been hit ${count} times since deployment.`, outcome];
  } catch (error) {
    // A library's error does not prove that the write was not applied.
    return [503, error.message, { 'x-outcome': 'indeterminate', 'x-error': errorClass(error) }];
  }
}

/** With a queue, `hit.consume(key, signal)` runs a key's consumer. */
function tellDeliveries(query) {
  const keys = query.getAll('key');
  if (!keys.every((key) => key.startsWith(`rkc:${env.RKC_RUN_ID}:`)))
    return [403, 'the key does not belong to this run'];
  const after = Number(query.get('after')) || 0;
  const consume = async (key, signal) => (await appFor(key)).consume(key, signal);
  return [200, JSON.stringify(consumers.deliveries(keys, after, consume))];
}

/** The system's code, Redis's error prefix, or the name of the error's class. */
function errorClass(error) {
  const name = error.code ?? /^[A-Z]{3,}(?= )/.exec(error.message)?.[0] ?? error.constructor.name;
  return String(name).replace(/[^!-~]/g, '-');
}

const server = createServer({ keepAliveTimeout: 0 }, async (request, response) => {
  const [status, text, headers] = await answer(request);
  const body = `${text}\n`;
  response.writeHead(status, {
    'content-type': 'text/plain; charset=utf-8',
    'content-length': Buffer.byteLength(body),
    ...headers,
  });
  response.end(body);
});
server.listen(Number(env.PORT ?? 5000), env.LISTEN_HOST, () => {
  console.log(`listening on ${server.address().port}`);
});
if (env.REDIS_MODE !== 'sentinel' || env.REDIS_MASTER_NAME) appFor('');
process.on('SIGTERM', () => process.exit(0));
