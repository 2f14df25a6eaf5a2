import { expect, test } from 'vitest';
import { parseManifests } from '../../../../../src/kube/manifest-text.ts';
import { validateObject } from '../../../../../src/kube/validate.ts';
import { loadEntry } from '../../../../../src/run/setup/harness/load-entry.ts';

/** Goal: the load reaches an app whose Service is no LoadBalancer, through one that leads to the same pods. */
const service = (spec: string, name = 'web') => {
  const text = `{apiVersion: v1, kind: Service, metadata: {name: ${name}}, spec: ${spec}}`;
  const [object] = parseManifests(text, 'app.yaml');
  if (!object) throw new Error('a Service');
  return object;
};
const ports = 'ports: [{name: http, port: 80, targetPort: web, nodePort: 30080}]';

test.each([
  `{selector: {app: web}, ${ports}}`,
  `{type: ClusterIP, clusterIP: None, selector: {app: web}, ${ports}}`,
  `{type: NodePort, selector: {app: web}, ${ports}}`,
])('adds a LoadBalancer for the same pods: %s', (spec) => {
  const entry = loadEntry(service(spec));
  expect(entry).toMatchObject({
    metadata: { name: 'web-rkc-load' },
    spec: {
      type: 'LoadBalancer',
      selector: { app: 'web' },
      ports: [{ name: 'http', port: 80, targetPort: 'web' }],
    },
  });
  expect(JSON.stringify(entry)).not.toMatch(/nodePort|clusterIP/);
});

test('adds nothing when the Service is a LoadBalancer', () => {
  expect(loadEntry(service(`{type: LoadBalancer, selector: {app: web}, ${ports}}`))).toBeNull();
});

test('shortens a long name to a valid one', () => {
  const entry = loadEntry(service(`{selector: {app: web}, ${ports}}`, 'w'.repeat(63)));
  if (entry) validateObject(entry);
  expect(entry?.metadata.name).toHaveLength(63);
});

test('a headless Service without ports is refused', () => {
  const headless = service('{clusterIP: None, selector: {app: web}}');
  expect(() => loadEntry(headless)).toThrow('Service web lists no ports');
});

test.each(['{type: ExternalName, externalName: a.test}', `{${ports}}`])(
  'a Service that selects no pods is refused: %s',
  (spec) => {
    expect(() => loadEntry(service(spec))).toThrow(/Service web selects no pods.*--service NAME/);
  },
);
