import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { lintObjects } from '../../../src/lint/findings.ts';
import { objectsWith } from './build.ts';
import { overTls, singleFile } from './changed-default-cases.ts';

const severityOf = (parts, rule) =>
  lintObjects(objectsWith(parts)).findings.find(({ id }) => id === rule)?.severity;

function certificate(names: string): string {
  const request = 'req -x509 -newkey ed25519 -nodes -subj /CN=kv -keyout /dev/null -addext';
  return execFileSync('openssl', [...request.split(' '), `subjectAltName=${names}`], {
    encoding: 'utf8',
    stdio: 'pipe',
  });
}

test.each([
  ['redis:8.12', 'DNS:kv', 'error'],
  ['redis:8.12', 'DNS:kv,IP:127.0.0.1,IP:::1', 'error'],
  ['redis:8.12', 'DNS:kv,IP:10.0.0.1', undefined],
  ['redis:8.12', null, 'warning'],
  ['redis:8', 'DNS:kv', 'warning'],
])('a Sentinel of %s with a certificate for %s gets the severity %s', (image, names, severity) => {
  const files = names === null ? {} : { 'tls.crt': certificate(names) };
  expect(severityOf(overTls(image, [], { files }), 'sentinel-refuses-certificate')).toBe(severity);
});

test.each([
  [{ readOnlyRootFilesystem: true }, 'error'],
  [{ runAsUser: 999 }, 'warning'],
])("a Sentinel's single file under %j gets the severity %s", (context, severity) => {
  expect(severityOf(singleFile('valkey/valkey:9.2', context), 'default-stops-server')).toBe(
    severity,
  );
});
