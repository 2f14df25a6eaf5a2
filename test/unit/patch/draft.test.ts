import { existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { findingKeys, lintProposals } from '../../../src/lint/proposals.ts';
import { buildPatch } from '../../../src/patch/build.ts';
import { whyNotOwn } from '../../../src/patch/draft-files.ts';
import type { Writer } from '../../../src/patch/ports.ts';
import { drafted, serverWithClaim as server } from './drafted.ts';

test('a draft has only the files that the plan reads, and a trial leaves no trace', async () => {
  const draft = await drafted({ 'k8s/a.yaml': server, 'k8s/b.yaml': '' }, 'k8s/a.yaml').open();
  const file = draft.plan.setup.manifests ?? '';
  expect(
    await draft.render(
      new Map([
        [file, 'kind: ['],
        [`${file}.new`, ''],
      ]),
    ),
  ).toBeNull();
  expect(readdirSync(dirname(file))).toEqual(['a.yaml']);
  expect(readFileSync(file, 'utf8')).toBe(server);
  draft.remove();
  expect(existsSync(file)).toBe(false);
});

describe('which files are edited', () => {
  const file = 'charts/store/a.yaml';
  const dependency = (repository: string) => ({
    'Chart.yaml': `dependencies: [{ name: store, repository: "${repository}" }]`,
    'charts/store/Chart.yaml': 'name: store',
  });

  test.each([
    ['an own subchart', dependency('file://charts/store'), [file]],
    ['a downloaded chart', dependency('oci://example.test'), []],
    ['a file of SOPS', { [file]: `#ENC[AES256_GCM,data:x]\n${server}` }, []],
    ['an unlocked file of git-crypt', { '.gitattributes': 'charts/** filter=git-crypt\n' }, []],
    ['one under an indented rule', { '.gitattributes': '  charts/** filter=git-crypt\n' }, []],
    ['one under a macro', { '.gitattributes': '[attr]enc filter=git-crypt\ncharts/** enc\n' }, []],
  ])('%s', async (_, more, expected) => {
    expect((await drafted({ [file]: server, ...more }, file).patch()).files).toEqual(expected);
  });

  const checkout = { 'charts/.git': 'gitdir: ../.git/modules/charts\n' };

  test.each([
    ['is in a Git submodule', { ...checkout, '.gitmodules': '[submodule "a"]\n\tpath = charts\n' }],
    ['belongs to a downloaded chart', dependency('oci://example.test')],
    ['is encrypted', { [file]: `#ENC[AES256_GCM,data:x]\n${server}` }],
  ])('the reason says that a file %s', async (why, more) => {
    expect(await drafted({ [file]: server, ...more }, file).patch()).toMatchObject({
      diff: '',
      left: [{ reason: `${file} ${why}, so it is not edited` }],
    });
  });

  test('one in a nested checkout that is no submodule', async () => {
    const draft = await drafted({ [file]: server, ...checkout }, file).open();
    expect(draft.read(draft.plan.setup.manifests ?? '')).toBe(server);
  });

  test('not one in UTF-16', async () => {
    const { root, patch } = drafted({}, 'a.yaml');
    writeFileSync(join(root, 'a.yaml'), `\ufeff${server}`, 'utf16le');
    expect(await patch()).toMatchObject({
      files: [],
      left: [
        {
          proposal: { id: 'persistence-off' },
          reason: 'a.yaml has another encoding than UTF-8, so it is not edited',
        },
      ],
    });
  });

  test.each(['k8s', 'k8s/a.yaml'])(
    'the target of a link in %s, unless it is outside',
    async (path) => {
      const files = { 'real.yaml': server, 'k8s/README': '' };
      const [own, other] = [drafted(files, path), drafted(files, path)];
      for (const { root } of [own, other])
        symlinkSync(join(own.root, 'real.yaml'), join(root, 'k8s/a.yaml'));
      expect(await other.patch()).toMatchObject({
        files: [],
        left: [{ reason: expect.stringContaining('real.yaml is outside the repository') }],
      });
      expect((await own.patch()).files).toEqual(['real.yaml']);
    },
  );
});

describe('the engine', () => {
  const other = 'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: web }\ndata: { a: one }\n---\n';
  const given = () => drafted({ 'a.yaml': other + server }, 'a.yaml');
  const alsoReplacing =
    (from: string, to: string): Writer =>
    ({ draft }) => {
      const text = (other + server).replace('"no"', '"yes"').replace(from, to);
      return [
        { texts: new Map([[draft.plan.setup.manifests ?? '', text]]), place: { object: '' } },
      ];
    };

  test.each([
    ['misses the goal', '"yes"', 'no'],
    ['drops another directive', '--maxclients, "99", ', ''],
    ['changes another directive', '"99"', '"9"'],
    ['changes another object', 'one', 'two'],
    ['changes the image', '7.4', '7.2'],
  ])('refuses a candidate that %s', async (_, from, to) => {
    expect(await given().patch([alsoReplacing(from, to)])).toMatchObject({ diff: '', left: [{}] });
  });

  test('names the fields of a refused side effect, and no value', async () => {
    const { left } = await given().patch([alsoReplacing('one', 'two')]);
    expect(left[0]?.reason).toBe(
      'The only edit that was found also changes data.a of ConfigMap web',
    );
  });

  test('announces each proposal before its edit, and lints each rendering once', async () => {
    const draft = await drafted(
      {
        'a.yaml': server,
        'b.yaml': server
          .replaceAll('store', 'queue')
          .replace('claimName: data', 'claimName: queue'),
      },
      '.',
    ).open();
    const edited: number[] = [];
    const findings = vi.fn(findingKeys);
    await buildPatch({
      draft,
      causes: [],
      only: null,
      findings,
      ofLint: lintProposals,
      ofRuns: () => [],
      redact: (text) => text,
      onProposal: () => edited.push(draft.texts.size),
    });
    expect(edited).toEqual([0, 1]);
    expect(findings).toHaveBeenCalledTimes(3);
  });

  test('names what else a candidate adds to the pods', async () => {
    const { changes } = await given().patch([
      alsoReplacing('volumes:', 'hostname: a\n      volumes:'),
    ]);
    expect(changes[0]?.sideEffects).toEqual([
      'adds spec.template.spec.hostname of Deployment store',
    ]);
  });

  test('undoes a correction that causes a finding', async () => {
    const result = await given().patch(
      undefined,
      (objects) => new Set(JSON.stringify(objects).includes('"yes"') ? ['another'] : []),
    );
    expect(result).toMatchObject({
      diff: '',
      left: [{ reason: 'The correction would cause another' }],
    });
  });
});

test.each([
  ['d/**', 'd/.a.yaml', false],
  ['**/secret/**', '.helm/secret/a.yaml', false],
  ['.helm/*.yaml', '.helm/a.yaml', false],
  ['d/**', '.d/a.yaml', true],
])('with git-crypt on %s, whether %s may be edited is %s', (glob, path, isOwn) => {
  const { root } = drafted({ '.gitattributes': `${glob} filter=git-crypt\n` }, '.');
  expect(whyNotOwn(root, join(root, path)) === null).toBe(isOwn);
});
