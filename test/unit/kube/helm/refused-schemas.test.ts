import { chmod } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { renderOnCluster } from '../../../../src/kube/helm/release.ts';
import { UsageError } from '../../../../src/model/errors.ts';
import { renderChart } from '../../../../src/source/render/chart.ts';
import { configMap, folderOf } from '../manifest-files.ts';

/**
 * Goal: a schema that Helm will not load stops nothing, and every other schema still counts.
 * Method: a Helm that answers as 4.3.3 does, unless it is told to skip the schemas.
 */
const heading = "values don't meet the specifications of the schema(s) in the following chart(s):";
const refused = (chart: string, url = 'https://schemas.invalid/a.json') =>
  `${chart}:\nfailing loading "${url}": external schema $ref resolution is not supported: ${url}`;
const broken = (chart: string) => `${chart}:\n- at '/size': got string, want integer\n`;
const malformed = (chart: string) => `${chart}:\nunexpected EOF`;

async function chartWith(complaints: string, afterSkip = '') {
  const folder = await folderOf({
    'shop/Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0\n',
    complaints: `${heading}\n${complaints}\n`,
    template: configMap('made'),
    install: JSON.stringify({ manifest: configMap('installed') }),
    upgrade: JSON.stringify({ manifest: configMap('upgraded') }),
    helm: `#!/bin/sh
cd "\${0%/*}"
case " $* " in *' --skip-schema-validation '*) ${afterSkip} exec cat "$1" ;; esac
case $1 in install) step='INSTALLATION FAILED: ' ;; upgrade) step='UPGRADE FAILED: ' ;; esac
{ printf 'Error: %s' "$step"; cat complaints; } >&2
exit 1
`,
  });
  await chmod(join(folder, 'helm'), 0o755);
  const env = { PATH: `${folder}:/usr/bin:/bin` };
  return {
    render: () => renderChart({ path: join(folder, 'shop'), namespace: 'default' }, { env }),
    helm: { path: join(folder, 'helm'), env, signal: new AbortController().signal },
  };
}

describe('a schema with a reference that Helm refuses', () => {
  test.each([
    [refused('shop'), ['shop']],
    [refused('cache', 'file:///parts.json'), ['cache']],
    [refused('shop') + refused('cache'), ['shop', 'cache']],
  ])('is left out, and a remark names its chart: %#', async (complaints, charts) => {
    const { objects, remarks } = await (await chartWith(complaints)).render();
    expect(objects.map(({ metadata }) => metadata.name)).toEqual(['made']);
    expect(remarks.slice(1)).toEqual(
      charts.map((chart) =>
        expect.stringContaining(`chart ${chart} is rendered without its values.schema.json`),
      ),
    );
  });

  test.each([
    ['install', 'installed'],
    ['upgrade', 'upgraded'],
  ] as const)('is left out of helm %s too', async (command, name) => {
    const { render, helm } = await chartWith(refused('shop'));
    const { release } = await render();
    const result = await renderOnCluster({ ...helm, version: '4.3', flags: [] }, command, release);
    expect(result).toEqual({ stdout: configMap(name), error: null });
  });

  test.each([
    ["a subchart's schema is broken", refused('shop') + broken('cache'), 'want integer'],
    ["the parent's schema is broken", broken('shop') + refused('cache'), 'want integer'],
    ["a subchart's schema is malformed", refused('shop') + malformed('cache'), 'unexpected EOF'],
    ["the parent's schema is malformed", malformed('shop') + refused('cache'), 'unexpected EOF'],
  ])('excuses nothing else: %s', async (_, complaints, cause) => {
    const rendering = (await chartWith(complaints)).render();
    await expect(rendering).rejects.toThrow(UsageError);
    await expect(rendering).rejects.toThrow(cause);
    await expect(rendering).rejects.not.toThrow('not supported');
  });

  test("does not hide a template's error", async () => {
    const { render } = await chartWith(refused('shop'), 'echo Error: no such value >&2; exit 1;');
    await expect(render()).rejects.toThrow(/: no such value$/);
  });
});
