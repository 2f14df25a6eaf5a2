import { describe, expect, it } from 'vitest';
import { parseManifests } from '../../../../src/kube/manifest-text.ts';
import type { PodState } from '../../../../src/model/kube/pod.ts';
import { SetupBroken } from '../../../../src/run/context.ts';
import { withScriptCause } from '../../../../src/run/setup/start/script-cause.ts';
import { crlfWarnings } from '../../../../src/source/server/mistakes.ts';

const script = '#!/bin/sh\r\nexec redis-server\r\n';

function manifests(
  data: object,
  container: object,
  volume: object = { configMap: { name: 'conf' } },
  kind = 'ConfigMap',
) {
  const volumeMounts = [{ name: 'v', mountPath: '/conf' }];
  const spec = {
    containers: [{ name: 'redis', volumeMounts, ...container }],
    volumes: [{ name: 'v', ...volume }],
  };
  const items = [
    { apiVersion: 'v1', kind, metadata: { name: 'conf' }, data },
    {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name: 'redis' },
      spec: { template: { spec } },
    },
  ];
  return parseManifests(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }), 'a.json');
}

const data = { 'start.sh': script };
const direct = { command: ['/conf/start.sh'] };

it.each([
  ['is the command', manifests(data, direct)],
  ['a shell runs', manifests(data, { command: ['sh', '-c', 'cd /conf && . ./start.sh;'] })],
  ['a probe runs', manifests(data, { readinessProbe: { exec: direct } })],
  [
    'is mounted under another name',
    manifests(data, {
      command: ['/entry'],
      volumeMounts: [{ name: 'v', mountPath: '/entry', subPath: 'start.sh' }],
    }),
  ],
  [
    'is in a projected Secret',
    manifests(
      { 'start.sh': btoa(script) },
      direct,
      { projected: { sources: [{ secret: { name: 'conf' } }] } },
      'Secret',
    ),
  ],
])('warns of a script with CRLF that %s', (_, objects) => {
  expect(crlfWarnings(objects)).toEqual([
    expect.stringMatching(/^start\.sh in \w+ conf has CRLF line ends/),
  ]);
});

it.each([
  ['a script with LF', manifests({ 'start.sh': script.replaceAll('\r', '') }, direct)],
  ['a script that nothing runs', manifests(data, { command: ['/conf/restart.sh'] })],
  ['a configuration', manifests({ 'r.conf': 'port 6379\r\n' }, { args: ['/conf/r.conf'] })],
  [
    'a script that Python reads',
    manifests({ 'a.py': '#!/usr/bin/python3\r\n' }, { command: ['python3', '/conf/a.py'] }),
  ],
])('does not warn of %s', (_, objects) => {
  expect(crlfWarnings(objects)).toEqual([]);
});

describe('a failed start', () => {
  const error = new SetupBroken('pod redis-0: redis crashed: Error, exit code 127, 2 restarts');
  const pod = (owner: string, ready: boolean): PodState => ({
    name: `${owner}-0`,
    uid: 'u',
    labels: {},
    owner: { kind: 'StatefulSet', name: owner },
    nodeName: 'n',
    phase: 'Running',
    ips: [],
    ready,
    terminating: false,
    finalizers: [],
    reason: null,
    containers: [
      {
        name: 'redis',
        image: 'redis',
        state: 'running',
        reason: null,
        message: null,
        exitCode: null,
        restarts: 0,
        ready,
        lastExit: null,
      },
    ],
  });
  const objects = manifests(data, direct);

  it('names the script of the container that is not ready', () => {
    const { message } = withScriptCause(error, objects, [pod('redis', false)]);
    expect(message).toBe(`${error.message}; start.sh in ConfigMap conf has CRLF line ends`);
  });

  it('does not blame the script of a container that is ready', () => {
    expect(withScriptCause(error, objects, [pod('redis', true), pod('other', false)])).toBe(error);
  });
});
