import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findOnPath } from '../../../../src/platform/find-on-path.ts';
import { privateFolder } from '../../../../src/platform/private-folder.ts';
import { renderChart } from '../../../../src/source/render/chart.ts';
import { withKeptSecrets } from '../../../../src/source/upgrade/drawn-secrets.ts';

const hasHelm = (await findOnPath('helm', process.env)) !== null;
const lookup = '{{- $old := lookup "v1" "Secret" .Release.Namespace "kv" }}';

test.skipIf(!hasHelm).each([
  ['keeps a drawn password by lookup', lookup, [], true],
  ['draws it anew without lookup', '', [], false],
  ['takes one that its values set', lookup, ['password=chosen'], false],
])('an upgrade of a chart %s', async (_, first, set, isKept) => {
  await using folder = privateFolder();
  const { path } = folder;
  mkdirSync(join(path, 'templates'));
  writeFileSync(join(path, 'Chart.yaml'), 'apiVersion: v2\nname: kv\nversion: 1.0.0\n');
  writeFileSync(
    join(path, 'templates/secret.yaml'),
    `${first}
apiVersion: v1
kind: Secret
metadata: { name: kv }
stringData:
  password: {{ .Values.password | default (randAlpha 16) }}
  user: {{ .Values.user | default "old" }}
`,
  );
  const before = await renderChart({ path, namespace: 'default' });
  const next = await renderChart({ path, namespace: 'default', set: [...set, 'user=new'] });
  const { objects, remarks } = await withKeptSecrets(next, before.objects);
  const [was, is] = [before.objects, objects].map(([secret]) => secret?.stringData);
  expect([is.password === was.password, is.user]).toEqual([isKept, 'new']);
  expect(remarks.length > next.remarks.length).toBe(isKept);
});
