import { symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { outsideReference } from '../../../../src/source/render/outside-references.ts';
import { folderOf } from '../../kube/manifest-files.ts';

type Files = Readonly<Record<string, string>>;

/**
 * Checks `app` in a repository twice: with `PLACE` as a folder beside the repository, and as one
 * inside it. A file whose text starts with `->` is a symbolic link.
 */
async function outsideAndInside(field: 'manifests' | 'chart', files: Files) {
  const check = async (place: string) => {
    const given = Object.entries(files).map(
      ([name, text]) => [`repo/${name}`, text.replaceAll('PLACE', place)] as const,
    );
    const target = { 'kustomization.yaml': '{}', 'a.yaml': '', 'cache/Chart.yaml': '' };
    const top = await folderOf({
      ...Object.fromEntries(
        Object.entries(target).flatMap(([name, text]) =>
          ['other', 'repo/shared'].map((folder) => [`${folder}/${name}`, text]),
        ),
      ),
      ...Object.fromEntries(
        given.map(([name, text]) => [text.startsWith('->') ? `${name}.keep` : name, text]),
      ),
    });
    for (const [name, text] of given)
      if (text.startsWith('->')) await symlink(text.slice(2), join(top, name));
    return outsideReference(join(top, 'repo'), { [field]: 'app' });
  };
  return { outside: await check('../../other'), inside: await check('../shared') };
}

const kustomization = (text: string): Files => ({ 'app/kustomization.yaml': text });
const inflator =
  '{apiVersion: builtin, kind: HelmChartInflationGenerator, name: cache, chartHome: PLACE}';
const dependency = 'dependencies: [{name: cache, repository: "file://PLACE/cache"}]';

describe('a discovered source may not leave the repository', () => {
  it.each<[string, 'manifests' | 'chart', Files]>([
    ['by a base', 'manifests', kustomization('resources: [PLACE]')],
    ['by a component', 'manifests', kustomization('components: [PLACE]')],
    ['by a field in another case', 'manifests', kustomization('Resources: [PLACE]')],
    [
      'by the base of a base',
      'manifests',
      { ...kustomization('bases: [../base]'), 'base/Kustomization': 'resources: [PLACE]' },
    ],
    [
      'by a linked base',
      'manifests',
      { ...kustomization('resources: [base]'), 'app/base': '->PLACE' },
    ],
    ['by a local Git URL', 'manifests', kustomization('resources: ["file://PLACE//cache"]')],
    [
      'by chartHome',
      'manifests',
      kustomization('helmGlobals: {chartHome: PLACE}\nhelmCharts: [{name: cache}]'),
    ],
    ["by a chart's name", 'manifests', kustomization('helmCharts: [{name: ../PLACE/cache}]')],
    [
      'by a link in its chart',
      'manifests',
      { ...kustomization('helmCharts: [{name: a}]'), 'app/charts/a/file': '->../../PLACE/a.yaml' },
    ],
    [
      'by a generator of charts',
      'manifests',
      { ...kustomization('generators: [g.yaml]'), 'app/g.yaml': inflator },
    ],
    ['by an inline generator', 'manifests', kustomization(`generators: ["${inflator}"]`)],
    ['by a linked manifest', 'manifests', { 'app/b.yaml': '->PLACE/a.yaml' }],
    ["by a link among a chart's files", 'chart', { 'app/files/a': '->../PLACE/a.yaml' }],
    [
      'by a link in a linked subchart',
      'chart',
      { 'app/charts/a': '->../../sub', 'sub/a': '->PLACE/a.yaml' },
    ],
    ['by a dependency', 'chart', { 'app/Chart.yaml': dependency }],
    ['by a locked dependency', 'chart', { 'app/Chart.lock': dependency }],
    [
      'by a dependency in another case',
      'chart',
      { 'app/Chart.yaml': dependency.replace('repo', 'Repo') },
    ],
    [
      'by a generator in a List',
      'manifests',
      {
        ...kustomization('generators: [g.yaml]'),
        'app/g.yaml': `{kind: List, items: [${inflator}]}`,
      },
    ],
    [
      'behind many aliases',
      'manifests',
      kustomization(`resources: [PLACE]\nx: [&a a${', *a'.repeat(150)}]`),
    ],
    ['by a key in base64', 'manifests', kustomization('!!binary YmFzZXM=: [PLACE]')],
    ['by an old dependency', 'chart', { 'app/requirements.yaml': dependency }],
  ])('%s', async (_, field, files) => {
    expect(await outsideAndInside(field, files)).toEqual({
      outside: expect.stringContaining('leads outside the repository'),
      inside: null,
    });
  });

  it.each([
    'a: [',
    '# a\u0085resources: [PLACE]',
    '!!bin%61ry YmFzZXM=: [PLACE]',
    '---#: |\n  a: 1\nbases: [PLACE]',
    '#\n\ufeff  a: 1\nbases: [PLACE]',
    'Bases: [PLACE]\nbases: [null]',
  ])('by text that cannot be read: %j', async (text) => {
    const base = await outsideAndInside('manifests', kustomization(text));
    const chart = await outsideAndInside('chart', { 'app/Chart.yaml': text });
    for (const { outside } of [base, chart]) expect(outside).toContain('cannot be checked');
    expect(
      (await outsideAndInside('chart', { 'app/starter/Chart.yaml': text })).outside,
    ).toBeNull();
  });

  it('and the file that does is named', async () => {
    const { outside } = await outsideAndInside('manifests', kustomization('resources: [PLACE]'));
    expect(outside).toBe(
      'app/kustomization.yaml refers to ../other, which leads outside the repository',
    );
  });

  it('but it may have remote bases, a loop of links, and links that nothing reads', async () => {
    const nothing = { outside: null, inside: null };
    expect(
      await outsideAndInside(
        'manifests',
        kustomization('resources: ["https://example.com/a//b?ref=c"]'),
      ),
    ).toEqual(nothing);
    expect(await outsideAndInside('chart', { 'app/self': '->.' })).toEqual(nothing);
    expect(await outsideAndInside('manifests', { 'app/notes.txt': '->PLACE/a.yaml' })).toEqual(
      nothing,
    );
  });
});
