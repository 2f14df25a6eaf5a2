import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { containersOf } from '../../../src/kube/resolved/pod.ts';
import { revealedText, textOf } from '../../../src/kube/resolved/value.ts';
import {
  containerEnvironment,
  podField,
} from '../../../src/provider/embedded/agent/container/environment.ts';
import { expand } from '../../../src/provider/embedded/agent/container/expansion.ts';
import { fakeCluster } from '../provider/embedded/cluster.ts';

const object = (kind: string, name: string, rest: object, namespace?: string) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, namespace },
  ...rest,
});
const podOf = (container: object, volumes: object[] = []) =>
  object('Pod', 'p', {
    spec: { containers: [{ name: 'c', image: 'app', ...container }], volumes },
  });

function resolved(pod: object, ...others: object[]) {
  const text = [pod, ...others].map((value) => stringify(value, { version: '1.1' })).join('---\n');
  const objects = parseManifests(text, 'app.yaml');
  return containersOf(objects, objects[0])[0];
}

const name = fc.constantFrom('A', 'B', 'C', 'P_A');
const text = fc
  .array(
    fc.oneof(
      fc.constantFrom('x', ' ', '$', '$$', '$A', `\${B}`, ')'),
      name.map((used) => `$(${used})`),
    ),
    { maxLength: 4 },
  )
  .map((pieces) => pieces.join(''));
const data = fc.dictionary(name, text, { noNullPrototype: true });
const source = fc.record({ isSecret: fc.boolean(), name: fc.constantFrom('one', 'two') });
const entry = fc.oneof(
  fc.record({ name, value: text }),
  fc.record({ name }),
  fc.record({ name, valueFrom: fc.constant({ fieldRef: { fieldPath: 'metadata.name' } }) }),
  fc.record({
    name,
    valueFrom: fc.oneof(
      fc.record({
        configMapKeyRef: fc.record({
          name: fc.constantFrom('one', 'two'),
          key: name,
          optional: fc.constant(true),
        }),
      }),
      fc.constant({ secretKeyRef: { name: 'one', key: 'always' } }),
    ),
  }),
);
const whole = fc.tuple(source, fc.constantFrom(undefined, 'P_')).map(([from, prefix]) => ({
  [from.isSecret ? 'secretRef' : 'configMapRef']: { name: from.name },
  prefix,
}));

test("variables and arguments equal those of the embedded provider's kubelet", async () => {
  const spec = fc.record({
    env: fc.array(entry, { maxLength: 5 }),
    envFrom: fc.array(whole, { maxLength: 3 }),
    args: fc.array(text, { maxLength: 2 }),
  });
  await fc.assert(
    fc.property(spec, fc.tuple(data, data, data, data), (given, [a, b, c, d]) => {
      const encoded = (values: object) =>
        Object.fromEntries(Object.entries(values).map(([key, value]) => [key, btoa(value)]));
      const others = [
        object('ConfigMap', 'one', { data: a }),
        object('ConfigMap', 'two', { data: b }),
        object('Secret', 'one', { data: encoded({ ...c, always: 's$(A)' }) }),
        object('Secret', 'two', { data: encoded(d) }),
      ];
      const { store } = fakeCluster();
      for (const other of others) store.create(other);
      const pod = store.create({ ...podOf(given), status: {} });
      const expected = containerEnvironment(store, pod, pod.spec.containers[0], 0);
      const { variables, argv } = resolved(podOf(given), ...others);
      const filled = (value) =>
        textOf(value, (part) =>
          part.kind === 'field' ? podField(pod, part.fieldPath) : part.reveal(),
        );
      expect(
        Object.fromEntries([...variables].map(([key, { value }]) => [key, filled(value)])),
      ).toEqual(
        Object.fromEntries(
          Object.entries(expected).filter(([key]) => !/^(PATH|HO|KUBERNETES_)/.test(key)),
        ),
      );
      expect(argv.map(({ value }) => filled(value))).toEqual(
        given.args.map((word) => expand(word, expected)),
      );
    }),
    { seed: 1, numRuns: 300 },
  );
});

const fromKey = (field: string, key = 'k') => ({
  env: [{ name: 'A', valueFrom: { [field]: { name: 'one', key } } }],
  args: ['--a=$(A)'],
});

test.each([
  ['missing-object', fromKey('configMapKeyRef'), []],
  ['missing-object', { envFrom: [{ secretRef: { name: 'one' } }], args: ['--a=$(A)'] }, []],
  ['missing-key', fromKey('secretKeyRef'), [object('Secret', 'one', {})]],
  [
    'encrypted',
    fromKey('secretKeyRef'),
    [object('Secret', 'one', { stringData: { k: 'ENC' }, sops: {} })],
  ],
  [
    'missing-object',
    fromKey('configMapKeyRef'),
    [object('ConfigMap', 'one', { data: { k: 'x' } }, 'other')],
  ],
])('a value that cannot be known is hidden as %s', (reason, container, others) => {
  const pod = { ...podOf(container), metadata: { name: 'p', namespace: 'own' } };
  expect(resolved(pod, ...others).argv[0].value).toMatchObject([
    { text: '--a=' },
    { kind: 'hidden', reason },
  ]);
});

test("a Secret's text is in no serialisation of a value, and keeps its origin in an argument", () => {
  const secret = object('Secret', 'one', { stringData: { k: 'hunter2' } });
  const { value } = resolved(podOf(fromKey('secretKeyRef')), secret).argv[0];
  expect([textOf(value), revealedText(value)]).toEqual(['--a=$(A)', '--a=hunter2']);
  expect(value[1].origin).toMatchObject({ object: { kind: 'Secret' }, path: ['stringData', 'k'] });
  expect(JSON.stringify(value.map((part) => ({ ...part, origin: null })))).not.toContain('hunter2');
});

test('variables that double each other stay bounded', () => {
  const env = Array.from({ length: 40 }, (_, at) => ({
    name: `V${at}`,
    value: at === 0 ? 'x' : `$(V${at - 1})$(V${at - 1})`,
  }));
  expect(resolved(podOf({ env })).variables.get('V39').value).toContainEqual(
    expect.objectContaining({ reason: 'too-long' }),
  );
});

test('a subPathExpr chooses the mounted file', () => {
  const container = {
    env: [{ name: 'MODE', value: 'live' }],
    volumeMounts: [{ name: 'conf', mountPath: '/etc/app.conf', subPathExpr: '$(MODE).conf' }],
  };
  const { files } = resolved(
    podOf(container, [{ name: 'conf', configMap: { name: 'one' } }]),
    object('ConfigMap', 'one', { data: { 'test.conf': 'a', 'live.conf': 'b' } }),
  );
  expect([...files].map(([path, file]) => [path, file.text])).toEqual([['/etc/app.conf', 'b']]);
});
