import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { compileFunction } from 'node:vm';
import { describe, expect, test } from 'vitest';
import { clientLibraries, tunedOptions } from '../../../src/model/client/catalogue.ts';
import {
  type ClientMode,
  type ClientName,
  type ClientOptions,
  clientModes,
  clientNames,
} from '../../../src/model/client/library.ts';
import { optionCode } from '../../../src/model/client/option-code.ts';
import { isMap } from '../../../src/model/json-value.ts';

/**
 * Goal: the printed code hands the library the same arguments as the app in clients/ does.
 * Method: both run against a library that only records its arguments. Go and Java need their
 * compilers: see test/integration/applications/client-option-code.test.ts.
 */
const clients = join(import.meta.dirname, '..', '..', '..', 'clients');
const read = (path: string) => readFileSync(join(clients, path), 'utf8');

function codeOf(name: ClientName, mode: ClientMode, options: ClientOptions): string {
  return optionCode({ name, mode, version: clientLibraries[name].version }, options).text;
}

/** The tuned options, and every option with a value of its own. */
function optionSets(name: ClientName, mode: ClientMode): readonly ClientOptions[] {
  const all = clientLibraries[name].optionNames[mode].map((option, at) => [option, at || true]);
  return [tunedOptions(name, mode) ?? {}, Object.fromEntries(all)];
}

describe.each(['ioredis', 'node-redis'] as const)('the code for %s', (name) => {
  const address = { host: 'h', port: 1, sentinels: [{ host: 's', port: 2 }], masterName: 'm' };
  const nestedSource = /^function nested\(.*?^}$/ms.exec(read('server.cjs'))?.[0];
  const nested = compileFunction(`${nestedSource}; return nested;`)();

  /** Without the empty parts that the app adds for a login and TLS. A function is what it returns. */
  function essential(value: unknown): unknown {
    if (typeof value === 'function') return { returns: value() };
    if (Array.isArray(value)) return value.map(essential);
    if (!isMap(value)) return value;
    const entries = Object.entries(value).map(([key, inner]) => [key, essential(inner)]);
    const kept = entries.filter(([, inner]) => inner !== undefined);
    return kept.length > 0 ? Object.fromEntries(kept) : undefined;
  }

  function recordingLibrary() {
    const calls: unknown[] = [];
    const recorder = (called: string) =>
      function record(...args: unknown[]) {
        calls.push([called, essential(args)]);
        return { on() {}, connect() {} };
      };
    const factories = ['createClient', 'createCluster', 'createSentinel'];
    const names = {
      Redis: Object.assign(recorder('Redis'), { Cluster: recorder('Cluster') }),
      ...Object.fromEntries(factories.map((factory) => [factory, recorder(factory)])),
    };
    return { calls, names };
  }

  test.each(clientModes)('creates the client of its app in %s mode', async (mode) => {
    for (const options of optionSets(name, mode)) {
      const [app, pasted] = [recordingLibrary(), recordingLibrary()];
      const exported: { connect?: (settings: unknown) => Promise<unknown> } = {};
      compileFunction(read(`${name}/connect.cjs`), ['exports', 'require'])(exported, () =>
        name === 'ioredis' ? app.names.Redis : app.names,
      );
      const settings = { ...address, mode, login: {}, sentinelLogin: {} };
      await exported.connect?.({ ...settings, options: nested(options) });

      const scope = { ...address, ...pasted.names };
      compileFunction(codeOf(name, mode, options), Object.keys(scope))(...Object.values(scope));
      expect(app.calls).toHaveLength(1);
      expect(pasted.calls).toEqual(app.calls);
    }
  });
});

test('ioredis gets a function as its retryStrategy, without which it never reconnects', () => {
  expect(codeOf('ioredis', 'sentinel', tunedOptions('ioredis', 'sentinel') ?? {})).toContain(
    'retryStrategy: () => 100,',
  );
});

const pythonComparison = `
import functools, json, re, sys, types

given = json.load(sys.stdin)

def recorder(name):
    def record(*args, **keywords):
        keywords.pop("decode_responses", None)
        call = Call(name=name, args=args, keywords=keywords)
        call.master_for = lambda *args, **keywords: recorder("master_for")(call, *args, **keywords)
        return call
    return record

class Call(dict):
    pass

classes = {"redis": "Redis", "redis.backoff": "NoBackoff", "redis.cluster": "RedisCluster",
           "redis.retry": "Retry", "redis.sentinel": "Sentinel"}
for module, name in classes.items():
    sys.modules[module] = types.SimpleNamespace(**{name: recorder(name)})

exec(re.search(r"^def nested.*?return options", given["server"], re.M | re.S)[0])
exec(given["connect"])
address = dict(host="h", port=1, sentinels=[["s", 2]], master_name="m")
results = []
for case in given["cases"]:
    settings = types.SimpleNamespace(
        **address, mode=case["mode"], login={}, sentinel_login={}, tls=None, options=nested(case["options"]))
    scope = {**address, "Redis": Redis, "RedisCluster": RedisCluster, "Sentinel": Sentinel}
    exec(case["code"], scope)
    results.append({"app": connect(settings), "pasted": scope["client"]})
json.dump(results, sys.stdout)
`;

test('the code for redis-py creates the client of its app in every mode', () => {
  const cases = clientModes.flatMap((mode) =>
    optionSets('redis-py', mode).map((options) => ({
      mode,
      options,
      code: codeOf('redis-py', mode, options),
    })),
  );
  const sources = { server: read('server.py'), connect: read('redis-py/connect.py') };
  const output = execFileSync('python3', ['-c', pythonComparison], {
    input: JSON.stringify({ ...sources, cases }),
    encoding: 'utf8',
  });
  const results = JSON.parse(output) as readonly { app: unknown; pasted: unknown }[];
  expect(results).toHaveLength(cases.length);
  for (const { app, pasted } of results) expect(pasted).toEqual(app);
});

test.each(clientNames)('no option of %s is left out of its code', (name) => {
  for (const mode of clientModes) {
    for (const option of clientLibraries[name].optionNames[mode]) {
      expect(codeOf(name, mode, { [option]: true }), option).not.toBe(codeOf(name, mode, {}));
    }
  }
});

test.each([
  ['500ms', '500 * time.Millisecond'],
  ['1.5s', '1500 * time.Millisecond'],
  ['1m30s', '90 * time.Second'],
  [-1, '-1'],
])('the duration %s is %s in Go', (value, code) => {
  expect(codeOf('go-redis', 'single', { ReadTimeout: value })).toContain(`ReadTimeout: ${code},`);
});
