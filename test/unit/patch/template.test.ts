import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { templateDocuments } from '../../../src/kube/helm/template-line.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { validateManifests } from '../../../src/kube/validate.ts';
import { readSource } from '../../../src/lint/lint.ts';
import { findingKeys, lintProposals } from '../../../src/lint/proposals.ts';
import { openDraft } from '../../../src/patch/draft.ts';
import { makePatch } from '../../../src/patch/engine.ts';
import type { Writer } from '../../../src/patch/ports.ts';
import { withNames, withNamespace } from '../../../src/patch/writers/template/names.ts';
import { templateWriter } from '../../../src/patch/writers/template/template.ts';
import { valuesWriter } from '../../../src/patch/writers/values/values.ts';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
import { redactor } from '../../../src/redact/redact.ts';
import { secretsOf } from '../../../src/redact/secrets.ts';
import { cluster, drafted, server, serverWithClaim } from './drafted.ts';

/** Goal: a patched template is right under another release name, namespace and values. */

const hasHelm = (await findOnPath('helm', process.env)) !== null;

const template = `{{- define "labels" }}app: kv
release: {{ .Release.Name }}{{ end }}
{{- if not .Values.isOff }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ printf "%s-kv" .Release.Name | quote }}
  namespace: {{ .Release.Namespace }}
spec:
  serviceName: {{ .Release.Name }}-pods
  replicas: 6
  selector:
    matchLabels:
      {{- include "labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "labels" . | nindent 8 }}
    spec:
      containers:
        - name: redis
          image: redis:7.0
          command:
            - sh
            - -c
            - |
              exec redis-server --cluster-enabled yes --hz {{ .Values.hz | default 10 }}
          readinessProbe:
            exec:
              command:
                - sh
                - -c
                - |
                  {{- if .Values.more }}
                  redis-cli --no-raw ping
                  {{- else }}
                  redis-cli ping
                  {{- end }}
          {{- if .Values.more }}
          workingDir: /data
          {{- end }}
      {{- if .Values.more }}
      hostname: kv
      {{- end }}
  {{- if .Values.more }}
  revisionHistoryLimit: 2
  {{- end }}
{{- end }}`;

async function patched(text: string, ...rules: string[]) {
  const chart = mkdtempSync(join(tmpdir(), 'rkc-template-'));
  onTestFinished(() => rmSync(chart, { recursive: true, force: true }));
  const run = (program: string, args: string[], input = '') =>
    execFileSync(program, args, { cwd: chart, input, encoding: 'utf8', stdio: 'pipe' });
  run('git', ['init']);
  mkdirSync(join(chart, 'templates'));
  writeFileSync(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: kv\nversion: 1.0.0\n');
  writeFileSync(join(chart, 'templates/kv.yaml'), text);
  const { signal } = new AbortController();
  const flags = { values: { chart, releaseName: 'made-up' }, origins: {} };
  const { plan, where, read } = await readSource(null, flags, signal, 'kind');
  const draft = await openDraft(plan, where, signal);
  onTestFinished(() => draft.remove());
  const proposals = lintProposals(read.objects).filter(({ id }) => rules.includes(id));
  expect(proposals).toHaveLength(rules.length);
  const redact = redactor(secretsOf(read.objects, []));
  const input = {
    draft,
    proposals,
    earlier: [],
    findings: findingKeys,
    followUps: lintProposals,
    redact,
  };
  const { diff, left } = await makePatch(input, [templateWriter]);
  if (diff) run('git', ['apply'], diff);
  const render = (set: string) =>
    run('helm', ['template', 'live', '.', '--namespace', 'shop', '--set', set]);
  return { diff, left: left.map(({ proposal }) => proposal.id), render };
}

describe.skipIf(!hasHelm)('the own template', () => {
  const rules = [
    'full-coverage-required',
    'ready-before-sync',
    'pods-not-spread',
    'no-disruption-budget',
  ];

  test.each(['\n', '\r\n'])('keeps its actions and branches, with line ends of %j', async (eol) => {
    const { diff, left, render } = await patched(template.replaceAll('\n', eol), ...rules);
    expect(left).toEqual([]);
    expect(diff).not.toContain('made-up');
    expect(diff).toContain(`+      affinity:${eol}`);
    const text = render('more=true,hz=20');
    expect(text).toContain('--hz 20 --cluster-require-full-coverage no');
    const objects = parseManifests(text, 'live.yaml');
    validateManifests(objects);
    expect(objects.find(({ kind }) => kind === 'PodDisruptionBudget')).toMatchObject({
      metadata: { name: 'live-kv', namespace: 'shop' },
      spec: { selector: { matchLabels: { app: 'kv', release: 'live' } } },
    });
    expect(render('isOff=true').trim()).toBe('');
  });

  test.each(['--hz 10', '--databases 10 --hz 10'])(
    'an empty action after %s stays a word of its own',
    async (flags) => {
      const command = `command: [sh, -c, 'exec redis-server --cluster-enabled yes ${flags} {{ .Values.flags }}']`;
      const { render } = await patched(
        template.replace(/command:.*?default 10 }}/s, command),
        'full-coverage-required',
      );
      expect(render('flags=--port 7000')).toMatch(
        /--hz 10 +(--cluster-require-full-coverage no +)?--port 7000[ ']/,
      );
    },
  );

  const helpers = `{{- define "outer" }}{{ include "inner" . }}{{ end }}
{{- define "inner" -}}
{{- with .Values.affinity }}
affinity: {{ toJson . }}
{{- end }}
{{- end }}
{{- define "other" -}}
nodeSelector:
  affinity: none
{{- end }}
`;

  test.each([
    ['{{- include "inner" . | nindent 6 }}', false],
    ['{{- include "outer" . | nindent 6 }}', false],
    ['{{- toYaml .Values.pod | nindent 6 }}', false],
    ['{{- with .Values.pod }}{{ toYaml . | nindent 6 }}{{ end }}', false],
    ['{{- include "other" . | nindent 6 }}', true],
    ['tolerations:\n      {{- toYaml .Values.tolerations | nindent 6 }}', true],
  ])('beside %j, whether it gets affinity is %s', async (line, isPatched) => {
    const { diff } = await patched(
      helpers + template.replace('hostname: kv', line),
      'pods-not-spread',
    );
    expect(diff.includes('+      affinity:')).toBe(isPatched);
  });

  const chartWith = (text: string, values: string = '') =>
    drafted(
      {
        'kv/Chart.yaml': 'apiVersion: v2\nname: kv\nversion: 1.0.0\n',
        'kv/values.yaml': values,
        'kv/templates/kv.yaml': text,
      },
      'kv',
    );

  test.each([
    [
      'a new',
      serverWithClaim,
      ['The chart would render the key strategy of Deployment store twice'],
    ],
    ['no old', `${serverWithClaim}  strategy: { type: Recreate }\n`, []],
  ])('is refused for %s repeated key, whichever writer edits it', async (_, text, reasons) => {
    const edited = `${serverWithClaim.replace('"no"', '"yes"')}  strategy: { type: Recreate }\n`;
    const writer: Writer = ({ draft }) => [
      {
        texts: new Map([[`${draft.plan.setup.chart}/templates/kv.yaml`, edited]]),
        place: { object: '' },
      },
    ];
    expect((await chartWith(text).patch([writer])).left.map(({ reason }) => reason)).toEqual(
      reasons,
    );
  });

  test.each([
    ['persistentVolumeClaimRetentionPolicy', '{ whenDeleted: Delete }', true],
    ['minReadySeconds', '5', false],
  ])('names the %s that its persistence value removes', async (field, value, isPatched) => {
    const text = `${server.replace('Deployment', 'StatefulSet').replace('"no"', '"yes"')}          volumeMounts: [{ name: data, mountPath: /data }]
{{- if .Values.persistence.enabled }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
{{- else }}
      volumes: [{ name: data, emptyDir: {} }]
  ${field}: ${value}
{{- end }}
  serviceName: store
`;
    const { diff, changes, left } = await chartWith(text, 'persistence:\n  enabled: false\n').patch(
      [valuesWriter],
    );
    expect(diff.includes('+  enabled: true')).toBe(isPatched);
    expect(changes[0]?.sideEffects[0] ?? left[0]?.reason).toContain(`removes spec.${field} of`);
  });

  test.each([
    ['its text', 'minAvailable: 2'],
    ['a value', '{{- toYaml .Values.pdb | nindent 2 }}'],
  ])('gets one number for a loose budget in %s', async (_, line) => {
    const budget = `apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata:\n  name: kv\nspec:\n  ${line}\n  selector: { matchLabels: { app: store } }\n`;
    const { source } = await chartWith(
      `${cluster}---\n${budget}`,
      'pdb:\n  minAvailable: 2\n',
    ).patch();
    expect(source.objects.find(({ kind }) => kind === 'PodDisruptionBudget')?.spec).toEqual({
      maxUnavailable: 1,
      selector: { matchLabels: { app: 'store' } },
    });
  });

  test.each([
    [
      'a value would be lost',
      'full-coverage-required',
      '--hz',
      '--cluster-require-full-coverage {{ .Values.all | default "yes" }} --hz',
    ],
    ['other values turn on TLS', 'ready-before-sync', '.Values.more', '.Values.tls'],
    [
      'only a helper knows the namespace',
      'no-disruption-budget',
      'namespace: {{ .Release.Namespace }}',
      '{{ printf "namespace: %s" .Release.Namespace }}',
    ],
    [
      'a value sets the port',
      'ready-before-sync',
      '--hz',
      '--port {{ .Values.port | default 6379 }} --hz',
    ],
    ['other values render the same key', 'pods-not-spread', 'hostname: kv', 'affinity: {}'],
    [
      'only a helper knows the name',
      'no-disruption-budget',
      'name: {{ printf "%s-kv" .Release.Name | quote }}',
      '{{ printf "name: %s-kv" .Release.Name }}',
    ],
  ])('is left alone where %s', async (_, rule, from, to) => {
    expect(await patched(template.replace(from, to), rule)).toMatchObject({
      diff: '',
      left: [rule],
    });
  });
});

test("a host name gets the template's own namespace", () => {
  const [lines = []] = templateDocuments('host=a.{{ .Release.Namespace }}.svc');
  const layout = { file: '', lines, output: ['host=a.shop.svc'], sources: [0] };
  expect(withNamespace(['b.shop.svc c.other.svc'], [layout])).toEqual([
    'b.{{ .Release.Namespace }}.svc c.other.svc',
  ]);
});

test('a name is replaced in host names, and not in programs and paths', () => {
  const [lines = []] = templateDocuments('name: {{ $n }}');
  const layout = { file: '', lines, output: ['name: redis'], sources: [0] };
  const line = (name: string) =>
    `redis-cli -h ${name}-0.${name} /etc/redis/a redis.conf "$HOSTNAME.${name}" 's/.*/${name}-&.${name}/'`;
  expect(withNames([line('redis')], [layout], '')).toEqual([line('{{ $n }}')]);
});
