import { expect, test } from 'vitest';
import { clusterReads } from '../../../src/change/compare/cluster-reads.ts';
import { withoutIdleLabels } from '../../../src/change/compare/idle-labels.ts';

const object = (kind, labels, rest = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name: 'kv', labels },
  ...rest,
});
const beside = (spec) => (labels) => [object('Service', labels), object('Other', {}, { spec })];

// biome-ignore format: one case in each line
test.each([
  ['a Service', false, beside({})],
  ['a Service, beside prose with that word', false, beside({ script: 'echo the chart is up' })],
  ['a Service that a monitor selects', true, beside({ selector: { matchLabels: { chart: '1' } } })],
  ['a Service that an expression selects', true, beside({ matchExpressions: [{ key: 'chart' }] })],
  ['a Service that a script selects', true, beside({ script: 'kubectl get svc -l app=kv,chart=1' })],
  ['a Service, with a key that Kubernetes reads', true, ({ chart }) => [object('Service', { 'service.kubernetes.io/service-proxy-name': chart })]],
  ['a Namespace', true, (labels) => [object('Namespace', labels)]],
  ['a Pod', true, (labels) => [object('Pod', labels)]],
  ['a custom resource', true, (labels) => [object('Redis', labels, { apiVersion: 'example.com/v1' })]],
  ['a pod template', true, (labels) => [object('StatefulSet', {}, { spec: { template: { metadata: { labels } } } })]],
])('a changed label of %s counts: %s', (_, counts, make) => {
  const [old, now] = ['1', '2'].map((chart) => make({ chart })).map((all) => JSON.stringify(withoutIdleLabels(all, all)));
  expect(old !== now).toBe(counts);
});

const inLabels = 'metadata:\n  labels:\n{{ include "v" . | indent 4 }}\n';
test.each([
  ['version', inLabels, false],
  ['version', `${inLabels}data:\n  v: {{ include "v" . }}`, true],
  ['version', 'spec:\n  template:\n    metadata:\n      labels: {{ include "v" . }}', true],
  ['description', 'data: {{ include "v" . }}', false],
  ['description', 'data: {{ .Chart.Description }}', true],
  ['appVersion', 'data: {{ template "image" (dict "chart" .Chart) }}', true],
])(
  'a new %s in Chart.yaml, for a template with lookup and %j, counts: %s',
  (field, text, counts) => {
    const [old, now] = ['1.1', '1.10'].map((value) => {
      const files = new Map([
        ['Chart.yaml', `${field}: ${value}`],
        ['templates/_helpers.tpl', '{{ define "v" }}v: {{ .Chart.Version }}{{ end }}'],
        ['templates/secret.yaml', `{{ lookup "v1" "Secret" "" "" }}\nkind: Secret\n${text}`],
      ]);
      return JSON.stringify(clusterReads(files, [], new Set()));
    });
    expect(old !== now).toBe(counts);
  },
);

test.each([
  ['named', true],
  ['other', false],
])(
  "a subchart's new default for the %s value of a template with lookup counts: %s",
  (key, counts) => {
    const [old, now] = ['1', '2'].map((value) => {
      const files = new Map([
        ['Chart.yaml', 'name: shop'],
        ['charts/kv/Chart.yaml', 'name: kv'],
        [
          'charts/kv/values.yaml',
          JSON.stringify({ named: { a: '1' }, other: { a: '1' }, [key]: { a: value } }),
        ],
        ['charts/kv/templates/secret.yaml', '{{ lookup "v1" "Secret" "" .Values.named.a }}'],
      ]);
      return JSON.stringify(clusterReads(files, [], new Set()));
    });
    expect(old !== now).toBe(counts);
  },
);
