import { expect, test } from 'vitest';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { lintObjects } from '../../../src/lint/findings.ts';

const deployment = (name: string, container: string) => `
apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec: {containers: [{name: main, ${container}}]}
`;

const objects = parseManifests(
  [
    deployment('typo', 'image: "redis:8", args: [--apendonly, "yes"]'),
    deployment('plain', 'image: "redis:8"'),
    deployment('own', 'image: "acme/base:1"'),
  ].join('---'),
  'all.yaml',
);

function linted(selector: string | null) {
  const { servers, findings } = lintObjects(objects, { selector });
  return { servers, hasTypo: findings.some(({ message }) => message.includes('apendonly')) };
}

test('lints only the servers that the selector selects', () => {
  expect(linted(null)).toMatchObject({ servers: { length: 2 }, hasTypo: true });
  expect(linted('app=typo')).toMatchObject({ servers: { length: 1 }, hasTypo: true });
  expect(linted('app=plain')).toMatchObject({
    servers: [{ workload: 'Deployment plain' }],
    hasTypo: false,
  });
  expect(linted('app=none').servers).toEqual([]);
});

test('takes a selected pod for a server whatever its image, with hidden settings', () => {
  expect(linted('app=own').servers).toMatchObject([
    { workload: 'Deployment own', settingsHidden: true },
  ]);
});
