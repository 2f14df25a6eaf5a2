/** Secrets of several kinds in files of many shapes, and a server that has those files. */

import * as fc from 'fast-check';
import type { KubeObject } from '../../src/model/kube/kube-object.ts';

const letters = (length: number) => fc.stringMatching(new RegExp(`^[a-z]{${length}}$`));
const bytes = fc.noBias(fc.uint8Array({ minLength: 16, maxLength: 31 })).map(Buffer.from);
const word = fc.noBias(letters(9));

/** These need no quotes in any format. */
const bare = fc.oneof(
  word,
  bytes.map((some) => some.toString('hex')),
  bytes.map((some) => `k${some.toString('base64')}`),
  bytes.map((some) => `sk_${some.toString('base64url')}`),
  fc.noBias(letters(6)).map((start) => `${start}7`),
  fc.tuple(word, word).map((two) => two.join('-')),
);
const any = fc.oneof(
  bare,
  fc
    .tuple(word, fc.constantFrom(...' !@:,;&(=#?', "'", ': ', ' #'), word)
    .map((all) => all.join('')),
);

const json = JSON.stringify;
const inShell = (value: string) => `'${value.replaceAll("'", String.raw`'\''`)}'`;

/** The name of a file, the values that it can hold, and its line with one. */
const shapes: readonly (readonly [string, fc.Arbitrary<string>, (value: string) => string])[] = [
  ['bare.env', bare, (value) => `export UPLOAD_ID=${value} # rotated`],
  ['double.env', any, (value) => `VAULT="${value}"`],
  ['single.env', any, (value) => `VAULT=${inShell(value)}`],
  ['comment.env', bare, (value) => `# FORMER=${value}`],
  ['line.json', any, (value) => json({ upload: { id: value, retries: 3 } })],
  ['list.json', any, (value) => json({ ids: [value, 'other'] }, null, 2)],
  ['map.yaml', any, (value) => `upload:\n  id: ${json(value)}`],
  ['single.yaml', any, (value) => `- '${value.replaceAll("'", "''")}'`],
  ['block.yaml', bare, (value) => `id: |\n  ${value}`],
  ['upload.ini', any, (value) => `[upload]\nid = ${value}`],
  ['upload.xml', bare, (value) => `<upload><id>${value}</id></upload>`],
  ['netrc', bare, (value) => `machine store login ann password ${value}`],
  ['pgpass', bare, (value) => `db:5432:shop:ann:${value}`],
  ['url', any, (value) => `STORE=https://ann:${encodeURIComponent(value)}@store.test/a`],
  ['query', bare, (value) => `https://store.test/a?sig=${encodeURIComponent(value)}&v=2`],
  ['users.acl', bare, (value) => `user ann on >${value} ~* +@all`],
  ['rename.conf', any, (value) => `rename-command KEYZ ${json(value)}`],
  ['unknown.conf', bare, (value) => `vault-id ${value} # rotated`],
  ['module.conf', bare, (value) => `loadmodule /lib/a.so LICENCE ${value}`],
  ['backup.sh', any, (value) => `#!/bin/sh\nID=${inShell(value)}\nupload "$ID"`],
];

export interface Planted {
  readonly file: string;
  readonly value: string;
  readonly text: string;
}

/** One secret in each shape. */
export const plantedSecrets: fc.Arbitrary<readonly Planted[]> = fc.tuple(
  ...shapes.map(([file, values, line]) =>
    values.map((value) => ({ file, value, text: `${line(value)}\n` })),
  ),
);

/** The files of the secrets of which `output` shows the start or the end, in any case. */
export function leaksIn(output: string, planted: readonly Planted[]): readonly string[] {
  const shown = output.toLowerCase();
  return planted
    .filter(({ value }) =>
      [value.slice(0, 9), value.slice(-9)].some((part) => shown.includes(part.toLowerCase())),
    )
    .map(({ file, text }) => `${file}: ${text}`);
}

/** A server with the files in /secret. */
export function serverWith(planted: readonly Planted[], command: readonly string[]): KubeObject[] {
  const [metadata, labels] = [{ name: 'redis' }, { app: 'redis' }];
  const stringData = Object.fromEntries(planted.map(({ file, text }) => [file, text]));
  const container = {
    name: 'redis',
    image: 'redis:7.0',
    command,
    ports: [{ containerPort: 6379 }],
    volumeMounts: [{ name: 'secret', mountPath: '/secret' }],
  };
  const volumes = [{ name: 'secret', secret: { secretName: 'redis' } }];
  const template = { metadata: { labels }, spec: { containers: [container], volumes } };
  const ports = [{ port: 6379 }];
  return [
    { apiVersion: 'v1', kind: 'Secret', metadata, stringData },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: labels, ports } },
    {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata,
      spec: { serviceName: 'redis', selector: { matchLabels: labels }, template },
    },
  ];
}
