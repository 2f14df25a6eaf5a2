/** Random values under random names, in every place where an app can get one from its manifests. */
import { createHash } from 'node:crypto';
import { changeAt, type JsonMap } from '../../src/model/json-value.ts';
import type { KubeObject } from '../../src/model/kube/kube-object.ts';

const lower = 'abcdefghijklmnopqrstuvwxyz';
const upper = lower.toUpperCase();
const alphanumeric = `${lower}${upper}0123456789`;
const alphabets = [
  '0123456789abcdef',
  '0123456789',
  lower,
  alphanumeric,
  `${alphanumeric}+/`,
  `${alphanumeric}-_`,
  `${alphanumeric}!#%&()*+,.:;<=>?@[]^{|}~`,
];

/** Logs at its exit what the app was given, and last some of the values alone. */
const logger = `import { readFileSync, readdirSync } from 'node:fs';
process.on('exit', () => {
  const files = readdirSync('/settings').filter((name) => !/^\\.|mjs$/.test(name));
  for (const name of files) console.log(readFileSync('/settings/' + name, 'utf8'));
  console.log(JSON.stringify(process.env), process.argv.join(' '));
  const values = Object.values(JSON.parse(readFileSync('/settings/app.json', 'utf8')));
  const own = Object.entries(process.env).filter(([name]) => name.startsWith('X'));
  console.log('settings:', values.join(' '), own[0][1], process.argv.at(-1));
});
`;

export interface UnknownValues {
  readonly values: readonly string[];
  /** The ConfigMaps, and the workload with the values in its one container, which runs Node. */
  givenTo(workload: object): readonly KubeObject[];
}

export function unknownValues(seed: number): UnknownValues {
  let draws = 0;
  const bytes = (): Buffer => createHash('sha512').update(`${seed}/${draws++}`).digest();
  const drawn = (alphabet: string, length: number): string =>
    [...bytes().subarray(0, length)].map((byte) => alphabet[byte % alphabet.length]).join('');
  const values: string[] = [];
  const value = (): string => {
    const [kind = 0, extra = 0] = bytes();
    const text = drawn(alphabets[kind % alphabets.length] ?? '', 20 + (extra % 24));
    values.push(text);
    return text;
  };
  const name = (): string => `X${drawn(upper, 5)}_${drawn(upper, 4)}`;
  const key = (): string => drawn(lower, 7);
  const several = <T>(make: () => T): T[] => Array.from({ length: 3 }, make);
  const lines = (make: () => string): string => `${several(make).join('\n')}\n`;

  const variables = Object.fromEntries(several(() => [name(), value()]));
  const files = {
    'app.json': JSON.stringify(Object.fromEntries(several(() => [key(), value()]))),
    'app.yaml': `${key()}:\n${lines(() => `  ${key()}: "${value()}"`)}`,
    'app.env': lines(() => `${name()}=${value()}`),
    'app.conf': lines(() => `${key()} ${value()}`),
    'settings.py': lines(() => `${name()} = '${value()}'`),
    [key()]: value(),
    'log.mjs': logger,
  };
  const env = [
    ...several(() => ({ name: name(), value: value() })),
    { name: 'NODE_OPTIONS', value: '--import /settings/log.mjs' },
  ];
  const args = [`--${key()}=${value()}`, `--${key()}`, value(), value()];
  const lifecycle = { preStop: { exec: { command: ['echo', value()] } } };
  const initArgs = ['-c', `echo ${name()}='${value()}'`];
  const annotations = { 'example.com/applied': JSON.stringify({ env, args }) };
  const configMap = (named: string, data: JsonMap): KubeObject => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: named },
    data,
  });
  const changePod = (pod: unknown): JsonMap => {
    const { containers, volumes } = pod as { containers: [JsonMap]; volumes: readonly unknown[] };
    const [container] = containers;
    const given = {
      args,
      lifecycle,
      env: [container.env, env].flat(),
      envFrom: [{ configMapRef: { name: 'variables' } }],
      volumeMounts: [container.volumeMounts, { name: 'files', mountPath: '/settings' }].flat(),
    };
    return {
      ...(pod as JsonMap),
      initContainers: [{ name: 'first', image: container.image, command: ['sh'], args: initArgs }],
      containers: [{ ...container, ...given }],
      volumes: [...volumes, { name: 'files', configMap: { name: 'files' } }],
    };
  };
  return {
    values,
    givenTo(workload) {
      const changed = changeAt(workload as JsonMap, ['spec', 'template', 'spec'], changePod);
      return [
        configMap('variables', variables),
        configMap('files', files),
        changeAt(changed, ['metadata', 'annotations'], () => annotations) as KubeObject,
      ];
    },
  };
}
