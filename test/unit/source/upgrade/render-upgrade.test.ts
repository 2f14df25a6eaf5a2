import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { textsByKey } from '../../../../src/kube/resolved/objects.ts';
import { remarkTexts } from '../../../../src/model/remark.ts';
import { findOnPath } from '../../../../src/platform/find-on-path.ts';
import { privateFolder } from '../../../../src/platform/private-folder.ts';
import { renderChart } from '../../../../src/source/render/chart.ts';
import {
  renderedAsUpgrade,
  upgradeRefusal,
} from '../../../../src/source/upgrade/render-upgrade.ts';

/** Goal: an upgrade renders what `helm upgrade` would. Method: real Helm, on charts with one mistake each. */

const { KINDLAB_EXTRAS: extras } = process.env;
const helm4 = extras ? join(extras, 'helm-4/bin/helm') : null;
const programs = [await findOnPath('helm', process.env), helm4].filter(
  (path) => path !== null && existsSync(path),
);

const lookup = (name = 'kv') => `(lookup "v1" "Secret" .Release.Namespace "${name}")`;
const keeping = (old = lookup(), decode = '| b64dec') =>
  `{{- with ${old} }}{{ $password = .data.password ${decode} }}{{ end }}`;
const secret = (keep) => `{{- $password := randAlpha 16 }}
${keep}
apiVersion: v1
kind: Secret
metadata: { name: kv }
stringData: { password: "{{ $password }}" }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: kv }
data:
  conf: requirepass {{ $password }}
  seen: "{{ .Release.IsUpgrade }} {{ .Capabilities.KubeVersion.Minor }} {{ .Capabilities.APIVersions.Has "example.com/v1/Thing" }} {{ .Capabilities.APIVersions.Has "policy/v1" }}"
---
apiVersion: other.example.com/v1
kind: Monitor
metadata: { name: kv }
`;
const chartFile = 'apiVersion: v2\nname: kv\nversion: 1.0.0\n';
const own = (keep) => ({ 'templates/secret.yaml': secret(keep) });

describe.skipIf(programs.length === 0).each(programs.length ? programs : [''])('%s', (program) => {
  async function upgraded(
    files,
    { beside = [], isOfChart = true, onlyRedis = false, asksRefusal = false, ...more } = {},
  ) {
    await using folder = privateFolder();
    const { path } = folder;
    for (const [name, text] of Object.entries({ 'Chart.yaml': chartFile, ...files })) {
      mkdirSync(dirname(join(path, name)), { recursive: true });
      writeFileSync(join(path, name), text);
    }
    const capabilities = { kubeVersion: '1.33.0', apiVersions: ['example.com/v1/Thing'] };
    // The variable would lead Helm away from the API that answers its lookups.
    const env = { PATH: dirname(program), HOME: path, HELM_KUBEAPISERVER: 'http://127.0.0.1:1' };
    const render = () => renderChart({ path, namespace: 'shop', capabilities, onlyRedis }, { env });
    const chart = await render();
    const previous = {
      objects: [...beside, ...chart.objects],
      ...(isOfChart && { chart }),
      ...more,
    };
    if (asksRefusal)
      return { refusal: await upgradeRefusal(previous, AbortSignal.timeout(60_000)) };
    const next = await renderedAsUpgrade(await render(), previous);
    const content = ({ objects }, kind) =>
      Object.fromEntries(textsByKey(objects.find((one) => one.kind === kind)));
    return {
      old: content(chart, 'Secret').password,
      ...content(next, 'Secret'),
      ...content(next, 'ConfigMap'),
      remarks: remarkTexts(next.remarks).join('\n'),
    };
  }

  test('a kept password is kept wherever it is quoted, with the same capabilities', async () => {
    const { old, ...next } = await upgraded(own(keeping()));
    expect(next).toMatchObject({
      password: old,
      conf: `requirepass ${old}`,
      seen: 'true 33 true true',
      remarks: expect.stringContaining('lookup finds Secret kv'),
    });
  });

  test('a subchart finds its Secret in a list, and nothing of other kinds', async () => {
    const { old, password } = await upgraded({
      'charts/kv/Chart.yaml': chartFile,
      'charts/kv/templates/secret.yaml': secret(
        `{{- if lookup "apps/v1" "StatefulSet" "shop" "kv" }}{{ fail "found" }}{{ end }}
${keeping('(first ((lookup "v1" "Secret" "shop" "").items | default list))')}`,
      ),
    });
    expect(password).toBe(old);
  });

  test('a lookup that does not decode encodes the password again', async () => {
    const { old, password } = await upgraded(own(keeping(lookup(), '')));
    expect(password).toBe(btoa(old));
  });

  test.each([
    ['has none', ''],
    ['names another Secret', keeping(lookup('other'))],
    ['names another namespace', keeping('(lookup "v1" "Secret" "other" "kv")')],
  ])('the password is drawn anew if the lookup %s', async (_, keep) => {
    const { old, password, remarks } = await upgraded(own(keep));
    expect(password).toMatch(/^\w{16}$/);
    expect(password).not.toBe(old);
    expect(remarks).not.toContain('lookup finds');
  });

  test('a Secret beside the chart stays hidden, as it was at the installation', async () => {
    const metadata = { name: 'other' };
    const other = { apiVersion: 'v1', kind: 'Secret', metadata, stringData: { password: 'p' } };
    expect((await upgraded(own(keeping(lookup('other'))), { beside: [other] })).password).not.toBe(
      'p',
    );
  });

  test('a chart that replaces manifests finds their Secret, and is no upgrade of a release', async () => {
    const { old, ...next } = await upgraded(own(keeping()), { isOfChart: false });
    expect(next).toMatchObject({ password: old, seen: 'false 33 true true' });
  });

  test('a Secret that is rendered only while it is missing is gone', async () => {
    const once = `{{- if not ${lookup()} }}\n${secret('').replace('---', '{{- end }}\n---')}`;
    const files = { 'templates/secret.yaml': once.replace('requirepass {{ $password }}', 'none') };
    expect(await upgraded(files)).not.toHaveProperty('password');
  });

  const requiring = (name, when = '.Release.IsUpgrade') =>
    own(`${keeping()}
{{- if ${when} }}{{ $_ := required "no token" (dig "data" "token" "" ${lookup(name)}) }}{{ end }}`);

  test('a refusal is known beforehand, unless the lookup finds what the chart asks for', async () => {
    const options = { asksRefusal: true, onlyRedis: true };
    expect((await upgraded(requiring('kv'), options)).refusal).toContain('no token');
    const needsOld = own(
      `{{- if and .Release.IsUpgrade (not ${lookup()}) }}{{ fail "gone" }}{{ end }}`,
    );
    expect((await upgraded(needsOld, options)).refusal).toBeNull();
  });

  test('a chart that does not render against its own Secret is refused', async () => {
    await expect(upgraded(requiring('kv'))).rejects.toThrow(
      /^helm template --is-upgrade .*no token/,
    );
  });

  test.each([
    ['needs a Secret from elsewhere', 'other', {}],
    ['is used only in part', 'kv', { onlyRedis: true }],
    ['is only linted', 'kv', { isOnlyCompared: true }],
  ])('one that %s keeps its password, and is named as not tested', async (_, name, options) => {
    const { old, password, remarks } = await upgraded(requiring(name), options);
    expect(password).toBe(old);
    expect(remarks).toMatch(/not tested: the chart's IsUpgrade .*no token/);
  });

  test('a chart that renders only without lookup is refused, and gets no new password', async () => {
    await expect(upgraded(requiring('other', lookup()))).rejects.toThrow('no token');
  });
});
