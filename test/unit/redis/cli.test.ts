import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { shippedManifests, shippedText } from '../../../src/kube/shipped.ts';
import { findingKeys } from '../../../src/lint/proposals.ts';
import { chainOnly, cliCall, cliExec, cliTlsOf } from '../../../src/redis/cli.ts';
import { cliFor } from '../../../src/remedy/forms.ts';
import { factsOfServers } from '../../../src/source/server-facts.ts';
import { ownSetup } from '../../support/own-setup.ts';

/**
 * Goal: each call that we run, ship or write gives redis-cli the option of 8.12 only if it knows it.
 * Method: a shell runs the call with a redis-cli that has a release's help and prints its arguments.
 */
const root = mkdtempSync(join(tmpdir(), 'rkc-cli-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const files = '--tls --cacert /tls/ca.crt --cert /tls/tls.crt --key /tls/tls.key';
const configured = [
  ...['tls-ca-cert-file', '/tls/ca.crt', 'tls-cert-file', '/tls/tls.crt'],
  ...['tls-key-file', '/tls/tls.key'],
];
const conf = [
  ...['port 0', 'tls-port 6379', 'tls-ca-cert-file /tls/ca.crt'],
  ...['tls-cert-file /tls/tls.crt', 'tls-key-file /tls/tls.key'],
];
const writtenCall = () =>
  cliFor(factsOfServers({ objects: ownSetup('command', { conf }), selector: null })[0]);

describe.each([
  ['6.0', 'echo "  --tls" >&2; exit 1', files],
  ['8.8', 'echo "  --tls"; exit', files],
  [
    '8.12',
    String.raw`printf '  --tls\n  --no-verify-hostname\n'; exit`,
    `${files} --no-verify-hostname`,
  ],
])('with the redis-cli of %s', (_, help, options) => {
  const dir = mkdtempSync(join(root, 'bin-'));
  const program = (name: string, text: string) =>
    writeFileSync(join(dir, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  program('redis-cli', `if [ "$1" = --help ]; then ${help}; fi\necho "$*"`);
  program('kubectl', 'if [ "$1" = get ]; then echo 10.0.0.1:6379; else shift 3; exec "$@"; fi');
  const run = ([name = '', ...args]: readonly string[], input = Buffer.from('')) => {
    const env = { PATH: `${dir}:${process.env.PATH}` };
    const { status, stdout, stderr } = spawnSync(name, args, { env, input, timeout: 20_000 });
    return { status, output: `${stdout}${stderr}`.trim() };
  };

  test('the run’s own call', () => {
    const access = { password: 'hunter2', user: 'app', tls: cliTlsOf(configured) };
    const { argv, input } = cliExec(access, ['ping']);
    expect(run(argv, input.stdin)).toEqual({ status: 0, output: `${options} --user app ping` });
  });

  test('a written call, also in a strict script and between single quotes', () => {
    const ran = run(['sh', '-c', `bash --norc -euo pipefail -c '${writtenCall()} ping'`]);
    expect(ran).toEqual({ status: 0, output: `${options} ping` });
  });

  test('the probe of cluster-tls', async () => {
    const objects = await shippedManifests('cluster-tls', { nodeTimeoutMs: 5000 });
    const script = objects.find(({ kind }) => kind === 'ConfigMap')?.data['ping.sh'];
    expect(script).toContain(cliCall('redis-cli', cliTlsOf(configured)));
    expect(run(['sh', '-c', script, 'ping.sh', `${options} ping`]).status).toBe(0);
    expect(run(['sh', '-c', script, 'ping.sh', 'PONG']).status).toBe(1);
  });

  test('the command in the header of cluster-tls', async () => {
    const [command = ''] =
      /^# +kubectl exec (.*\\\n)+.*/m.exec(await shippedText('cluster-tls')) ?? [];
    expect(run(['sh', '-c', command.replaceAll(/^#/gm, '')]).output).toBe(
      `${options} --cluster create --cluster-yes --cluster-replicas 1 10.0.0.1:6379`,
    );
  });
});

describe('redis-cli in a server’s container', () => {
  const call = (reply: unknown) => cliCall('redis-cli', cliTlsOf(reply));

  test('prefers the server’s client certificate files', () => {
    const both = ['tls-client-cert-file', '/t/c', 'tls-client-key-file', '/t/k', ...configured];
    expect(call(both)).toContain('--cert /t/c --key /t/k');
  });
  test('quotes the paths', () => {
    expect(call(['tls-ca-cert-file', '/my $tls/ca'])).toContain("--cacert '/my $tls/ca' ");
  });
  test('skips verification only when no CA is configured', () => {
    expect(call(null)).toBe('redis-cli --tls --insecure');
    expect(call(configured)).not.toContain('--insecure');
  });
});

describe('lint reads a written call as it reads a plain one', () => {
  const findings = (script: string) => {
    const probe = { exec: { command: ['sh', '-c', script] } };
    const container = { livenessProbe: probe, readinessProbe: probe };
    return findingKeys(ownSetup('command', { conf, container }));
  };
  const plain = `redis-cli ${files}`;

  test.each([' ping', ' ping | grep -q PONG', ' info | grep -q master_link_status:up'])(
    '%s',
    (rest) => {
      expect(findings(writtenCall() + rest)).toEqual(findings(plain + rest));
    },
  );
  test('and still sees a wrong port, unless another word may hide it', () => {
    const wrong = findings(`${plain} -p 7000 ping`);
    expect(wrong).not.toEqual(findings(`${plain} ping`));
    expect(findings(`${plain} ${chainOnly('redis-cli')} -p 7000 ping`)).toEqual(wrong);
    expect(findings(`${writtenCall()} -p 7000 $(cat /options) ping`)).not.toEqual(wrong);
  });
});
