import { spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { everyAdvice } from '../../../src/checker/advice-catalogue.ts';
import { exampleFix } from '../../../src/checker/fixes/tailor.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { validateManifests } from '../../../src/kube/validate.ts';
import { lintRules } from '../../../src/lint/catalogue.ts';
import type { Snippet } from '../../../src/model/verdict/fix.ts';
import { adviceOf } from './causes/build-context.ts';

function snippetsIn(...languages: readonly Snippet['language'][]): readonly string[] {
  // This lint rule shows a part of a Role.
  const ofLint = lintRules.filter(({ id }) => id !== 'labeller-misses-pods');
  const texts = [...everyAdvice, ...ofLint.map(({ fix }) => fix)]
    .map(exampleFix)
    .flatMap(({ snippet }) =>
      snippet && languages.includes(snippet.language) ? snippet.text : [],
    );
  expect(texts).not.toEqual([]);
  return [...new Set(texts)];
}

test('a summary is one sentence', () => {
  expect(
    everyAdvice.map(({ summary }) => summary).filter((text) => /\.( |$)|\n/.test(text)),
  ).toEqual([]);
});

/** The object that a snippet's first line names, with the snippet in its place. */
function embedded(text: string): object {
  const part = parse(text) as object;
  if ('apiVersion' in part) return part;
  const where = /^# in the (container|pod template|pod|StatefulSet|Deployment|Service)\b/.exec(
    text,
  )?.[1];
  if (where === undefined) throw new Error('the first line does not say where it goes');
  const at = (name: string) => (where === name ? part : {});
  const metadata = { name: 'redis' };
  const labels = { app: 'redis' };
  if (where === 'Service') {
    return { apiVersion: 'v1', kind: 'Service', metadata, spec: { ports: [{ port: 1 }], ...part } };
  }
  const containers = [{ name: 'redis', image: 'redis', ...at('container') }];
  const volumes = [{ name: 'data', emptyDir: {} }];
  const template = {
    metadata: { labels, ...at('pod template') },
    spec: { containers, volumes, ...at('pod') },
  };
  if ('kind' in part && 'spec' in part) {
    const spec = { selector: { matchLabels: labels }, template, ...(part.spec as object) };
    return { apiVersion: 'apps/v1', kind: part.kind, metadata, spec };
  }
  if (where === 'Deployment') {
    const spec = { selector: { matchLabels: labels }, template, ...part };
    return { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec };
  }
  const spec = { selector: { matchLabels: labels }, template, ...at('StatefulSet') };
  return { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec };
}

const validate = (text: string) =>
  validateManifests(parseManifests(stringify(embedded(text)), 'snippet.yaml'));

describe('every snippet parses', () => {
  test.each(snippetsIn('yaml'))('as part of a valid object: %j', (text) => {
    expect(() => validate(text)).not.toThrow();
  });

  test('and a misspelt field would not', () => {
    expect(() => validate('# in the container\nlivenesProbe: {}')).toThrow('livenesProbe');
  });

  test.each(snippetsIn('shell'))('as a POSIX shell script: %j', (text) => {
    const { status, stderr } = spawnSync('sh', ['-n'], { input: text, encoding: 'utf8' });
    expect(status, stderr).toBe(0);
  });

  test.each(snippetsIn('redis.conf', 'sentinel.conf'))('as directives: %j', (text) => {
    const lines = text.split('\n').filter((line) => !line.startsWith('#'));
    expect(lines).not.toEqual([]);
    // Redis takes a comment after a directive for more arguments.
    for (const line of lines) expect(line).toMatch(/^[a-z][a-z-]+( [^\s#"']+)+$/);
  });
});

test.each([
  ['10.1.2.3:6379@16379', '10.9.9.9:6379@16379'],
  ['10.1.2.4.3:6379@16379,,tls-port=0', '10.9.9.9:6379@16379,,tls-port=0'],
  ['{POD_IP}:6379@16379', '10.9.9.9:6379@16379'],
  ['fd00::1:6379@16379', '10.9.9.9:6379@16379'],
])("the rewrite snippet turns %s into the pod's address and leaves its peers", (before, after) => {
  const nodes = (own: string) => `a ${own} myself,master - 0\nb 10.1.2.7:6379@16379 slave a 0\n`;
  const command = adviceOf('partial-address-rewrite').remedy?.example.text.split('\n').at(-1) ?? '';
  const { stdout } = spawnSync('sh', ['-c', command.replace(/ -i| \/data\/nodes.conf/g, '')], {
    input: nodes(before),
    env: { ...process.env, POD_IP: '10.9.9.9' },
    encoding: 'utf8',
  });
  expect(stdout).toBe(nodes(after));
});

test('the snippet that waits for the first AOF rewrite shows only figures that return to 0', () => {
  const command = adviceOf('empty-after-upgrade').snippet?.text.split(' | ').at(-1) ?? '';
  const input = 'aof_rewrite_in_progress:0\naof_rewrite_scheduled:0\naof_rewrites:1\n';
  const { stdout } = spawnSync('sh', ['-c', command], { input, encoding: 'utf8' });
  expect(stdout).toBe('aof_rewrite_in_progress:0\naof_rewrite_scheduled:0\n');
});

test('no fix reads from a cluster that is gone after the run, or runs files that the user lacks', () => {
  const texts = everyAdvice
    .map(exampleFix)
    .map(({ summary, snippet }) => `${summary} ${snippet?.text}`);
  expect(
    texts.filter((text) => /kubectl (logs|describe|get)|helm get|redis-k8s-chaos run/.test(text)),
  ).toEqual([]);
});
