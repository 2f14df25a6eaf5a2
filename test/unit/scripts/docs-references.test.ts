import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { describe, expect, test } from 'vitest';
import { causes } from '../../../src/checker/causes/catalogue.ts';
import { warningCatalogue } from '../../../src/checker/warnings/catalogue.ts';
import { lintRules } from '../../../src/lint/catalogue.ts';
import { manualLink } from '../../../src/model/text/manual-link.ts';
import { parsePlan } from '../../../src/plan/parse.ts';
import { resolvePlan } from '../../../src/plan/resolve.ts';

/** What the docs refer to exists: pages, headings, messages and plan fields. */
const root = join(import.meta.dirname, '../../..');
const read = (file: string) => readFileSync(join(root, file), 'utf8');
const files = (...patterns: string[]) => globSync(patterns, { cwd: root });
const pages = files('*.md', 'docs/**/*.md', 'bench/*.md', 'manifests/**/*.md');
const withoutFences = (text: string) => text.replaceAll(/^```[\s\S]*?^```/gm, '');

/** The anchors that GitHub gives a page's headings. */
function anchorsOf(page: string): string[] {
  return [...withoutFences(read(page)).matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

function deadLinks(page: string, text: string): string[] {
  const links = [...withoutFences(text).matchAll(/\]\((?!https?:)([^)\s]+)\)/g)];
  return links
    .map(([, link = '']) => link)
    .filter((link) => {
      const [path = '', anchor] = link.split('#');
      const target = path === '' ? page : join(dirname(page), path);
      if (!existsSync(join(root, target))) return true;
      return anchor !== undefined && !anchorsOf(target).includes(anchor);
    });
}

describe('links', () => {
  test.each(pages)('%s has no dead link', (page) => {
    expect(deadLinks(page, read(page))).toEqual([]);
  });

  test('a missing page or heading is a dead link', () => {
    const text =
      '[a](docs/none.md) [b](docs/reference/cli.md#none) [c](docs/reference/cli.md#commands) [d](#limits)';
    expect(deadLinks('README.md', text)).toEqual(['docs/none.md', 'docs/reference/cli.md#none']);
  });

  test.each([
    ['cause', causes.map(({ id }) => id)],
    ['warning', Object.keys(warningCatalogue)],
    ['lint rule', lintRules.map(({ id }) => id)],
  ] as const)('the link to each %s leads to exactly one heading', (kind, ids) => {
    const page = /docs\/\w+\.md/.exec(manualLink(kind, ''))?.[0] ?? '';
    const anchors = anchorsOf(page);
    const headingsOf = (id: string) =>
      anchors.filter((anchor) => manualLink(kind, id).endsWith(`#${anchor}`));
    expect(ids.filter((id) => headingsOf(id).length !== 1)).toEqual([]);
  });

  test('the pages and headings that released output names still exist', () => {
    const named = [
      'clients.md',
      'troubleshooting.md#the-run-is-inconclusive',
      'verdict.md#what-may-change-a-finding',
      'your-app.md#a-ledger-for-exact-figures',
      'your-app.md#examples',
    ];
    expect(deadLinks('docs/README.md', named.map((link) => `[](${link})`).join())).toEqual([]);
  });

  test('every page that the source names exists', () => {
    const named = files('{src,scripts,bench}/**/*.ts').flatMap(
      (file) => read(file).match(/\bdocs\/[\w/-]+\.md(#[\w-]+)?/g) ?? [],
    );
    expect(deadLinks('README.md', named.map((link) => `[](${link})`).join())).toEqual([]);
  });

  test('an id from a stored report cannot end its link', () => {
    expect(manualLink('cause', 'a) [b](//c "')).toMatch(/causes\.md#abc$/);
  });

  test('docs/README.md links to every page of the manual', () => {
    const index = read('docs/README.md');
    const isListed = (page: string) => index.includes(`](${relative('docs', page)})`);
    expect(files('docs/*.md', 'docs/reference/*.md').filter((page) => !isListed(page))).toEqual([
      'docs/README.md',
    ]);
  });
});

test('every message in docs/troubleshooting.md is in the source', () => {
  const tables = read('docs/troubleshooting.md').match(/^\| message \|.*\n(?:\|.*\n)+/gm) ?? [];
  const messages = tables
    .flatMap((table) => table.split('\n'))
    .flatMap((row) => [...(row.split('|')[1] ?? '').matchAll(/`([^`]+)`/g)])
    .map(([, message = '']) => message);
  const source = files('src/**/*.ts', 'scripts/*.{ts,cjs}')
    .flatMap((file) => read(file).split('\n'))
    .filter((line) => !/^\s*(\/\/|\/?\*)/.test(line))
    .join('\n');
  expect(messages).not.toEqual([]);
  expect(messages.filter((message) => !source.includes(message))).toEqual([]);
});

test.each(['docs/reference/plan.md', 'docs/reference/operators.md'])(
  'the example plan in %s is valid',
  (page) => {
    const [, text = ''] = /^```yaml\n([\s\S]*?)^```/m.exec(read(page)) ?? [];
    const defaults = { seed: 1, provider: 'auto', traits: {} } as const;
    const plan = resolvePlan(parsePlan(text, page), { values: {}, origins: {} }, defaults);
    expect(plan.provider.name).toBe('kind');
  },
);

test.each(files('docs/*.md').filter((page) => read(page).includes('apiVersion: redis-k8s-chaos')))(
  'the plans in %s are valid',
  (page) => {
    const plans = read(page).match(/^apiVersion: redis-k8s-chaos[^`]+/gm) ?? [];
    const defaults = { seed: 1, provider: 'auto', traits: {} } as const;
    for (const text of plans) {
      expect(resolvePlan(parsePlan(text, page), { values: {}, origins: {} }, defaults).seed).toBe(
        1,
      );
    }
  },
);
