import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../src/checker/evaluate.ts';
import type { Report } from '../../../src/model/report.ts';
import { buildReport } from '../../../src/report/build.ts';
import { junitXml } from '../../../src/report/junit-xml.ts';
import { type ScriptOptions, scriptRun } from '../checker/script.ts';

/**
 * Goal: what CI systems read. Method: the rules of Jenkins' junit-10.xsd (elements and their order,
 * attributes that must and may be there, their types) and that the counts are those of the cases, on a
 * parser that accepts nothing but well-formed elements, attributes and character references.
 */

interface Element {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: Element[];
  text: string;
}

/** @throws Error for what is not well-formed, as far as our files go: no comments, CDATA or entities of one's own. */
function parseXml(xml: string): Element {
  const declaration = '<?xml version="1.0" encoding="UTF-8"?>\n';
  if (!xml.startsWith(declaration)) throw new Error('no declaration');
  const forbidden = [...xml].find(
    (char) => /[\uFFFE\uFFFF]/.test(char) || /[^\n\t\P{Cc}]/u.test(char),
  );
  if (forbidden !== undefined) throw new Error('a character that XML 1.0 does not allow');
  const document: Element = { name: '', attributes: {}, children: [], text: '' };
  const open = [document];
  const token = /<(\/?)([a-z]+)((?: [a-z]+="[^"<]*")*)(\/?)>|([^<]+)/gy;
  token.lastIndex = declaration.length;
  while (token.lastIndex < xml.length) {
    const at = token.lastIndex;
    const match = token.exec(xml);
    const parent = open.at(-1);
    if (!match || !parent) throw new Error(`not well-formed at ${xml.slice(at, at + 60)}`);
    const [, closing, name = '', attributes = '', empty, text] = match;
    if (text !== undefined) {
      parent.text += unescaped(text);
    } else if (closing) {
      if (open.pop()?.name !== name) throw new Error(`</${name}> ends nothing`);
    } else {
      const pairs = [...attributes.matchAll(/ ([a-z]+)="([^"]*)"/g)];
      const element: Element = {
        name,
        attributes: Object.fromEntries(
          pairs.map(([, key = '', value = '']) => [key, unescaped(value)]),
        ),
        children: [],
        text: '',
      };
      if (Object.keys(element.attributes).length < pairs.length) {
        throw new Error(`an attribute twice in ${name}`);
      }
      parent.children.push(element);
      if (!empty) open.push(element);
    }
  }
  const [first, ...more] = document.children;
  if (open.length > 1 || !first || more.length > 0) throw new Error('not one element');
  return first;
}

function unescaped(text: string): string {
  const bare = text.replaceAll(/&(?:amp|lt|gt|quot|#10|#9);/g, '');
  if (/[&>]/.test(bare)) throw new Error(`not escaped: ${text.slice(0, 60)}`);
  return text
    .replaceAll('&#10;', '\n')
    .replaceAll('&#9;', '\t')
    .replaceAll('&quot;', '"')
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>')
    .replaceAll('&amp;', '&');
}

const count = /^\d+$/;
const any = /^/;
const rules: Readonly<
  Record<string, { must: Record<string, RegExp>; children: readonly string[]; text: boolean }>
> = {
  testsuites: {
    must: {
      name: any,
      tests: count,
      failures: count,
      errors: count,
      skipped: count,
      time: /^\d+\.\d{3}$/,
    },
    children: ['testsuite'],
    text: false,
  },
  testsuite: {
    must: {
      name: /./,
      tests: count,
      failures: count,
      errors: count,
      skipped: count,
      timestamp: /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d/,
    },
    children: ['testcase'],
    text: false,
  },
  testcase: {
    must: { classname: /./, name: /./ },
    children: ['failure', 'error', 'skipped'],
    text: false,
  },
  failure: { must: { message: any }, children: [], text: true },
  error: { must: { message: any }, children: [], text: true },
  skipped: { must: { message: any }, children: [], text: true },
};

/** Everything that is not right with a junit.xml, a line each. */
function complaints(xml: string): string[] {
  const top = parseXml(xml);
  return [...(top.name === 'testsuites' ? [] : [`the top is ${top.name}`]), ...complaintsOf(top)];
}

function complaintsOf(element: Element): string[] {
  const { name, attributes, children, text } = element;
  const rule = rules[name];
  if (!rule) return [`no such element: ${name}`];
  const cases = allOf(element, 'testcase');
  const counted = Object.entries({
    tests: cases.length,
    failures: allOf(element, 'failure').length,
    errors: allOf(element, 'error').length,
    skipped: allOf(element, 'skipped').length,
  });
  return [
    ...Object.entries(rule.must)
      .filter(
        ([key, right]) => !right.test(attributes[key] ?? '\u0000') || attributes[key] === undefined,
      )
      .map(([key]) => `${name} has ${key}=${attributes[key]}`),
    ...Object.keys(attributes)
      .filter((key) => !(key in rule.must))
      .map((key) => `${name} may not have ${key}`),
    ...children
      .filter((child) => !rule.children.includes(child.name))
      .map((child) => `${child.name} may not be in ${name}`),
    ...(name === 'testcase' && children.length > 1 ? ['a testcase has more than one result'] : []),
    ...(rule.text || text.trim() === '' ? [] : [`text in ${name}`]),
    ...('tests' in rule.must
      ? counted
          .filter(([key, sum]) => attributes[key] !== `${sum}`)
          .map(([key, sum]) => `${name} ${key}=${attributes[key]}, and there are ${sum}`)
      : []),
    ...children.flatMap(complaintsOf),
  ];
}

function allOf(element: Element, name: string): Element[] {
  return element.children.flatMap((child) => [
    ...(child.name === name ? [child] : []),
    ...allOf(child, name),
  ]);
}

function reportOf(options: ScriptOptions = {}): Report {
  const evidence = scriptRun(options);
  return buildReport({
    toolVersion: '0.1.0',
    run: { id: 'r1', seed: 1, startedAt: '2026-01-01T00:00:00.000Z', wallMs: 101_000 },
    environment: {
      provider: 'embedded',
      kubernetes: 'embedded',
      redis: '7.0.15',
      topology: 'cluster',
      fidelity: [],
      host: { platform: 'linux', cpus: 2, node: 'v24.0.0' },
      clockErrorMs: 0.3,
    },
    plan: evidence.plan,
    events: evidence.events,
    evaluation: evaluate(evidence),
    evidence: [],
  });
}

const healthy = reportOf();
const red = reportOf({ promotedMs: null, releasedMs: 52_000, backMs: 56_000, endMs: 130_000 });
const nasty = 'a <b> & "c" \u0000\u0007\uFFFF \ud800 ]]>\n\ttail';
const cases: readonly (readonly [string, Report])[] = [
  ['a healthy run', healthy],
  ['a run with reds', red],
  ['an error', { ...healthy, verdict: 'error', reasons: [nasty], checks: [] }],
  [
    'texts that XML has no way to say',
    { ...red, checks: red.checks.map((one) => ({ ...one, observed: nasty, evidence: [nasty] })) },
  ],
];

describe('junit.xml', () => {
  test.each(cases)('of %s is what the schema asks for', (_, report) => {
    expect(complaints(junitXml(report))).toEqual([]);
  });

  test('has a case for every check, by its name', () => {
    const names = allOf(parseXml(junitXml(red)), 'testcase').map(
      ({ attributes }) => attributes.name,
    );
    expect(names.toSorted()).toEqual(red.checks.map(({ id }) => id).toSorted());
    const failed = allOf(parseXml(junitXml(red)), 'testcase').filter(({ children }) =>
      children.some(({ name }) => name === 'failure'),
    );
    expect(failed.map(({ attributes }) => attributes.name)).toContain('promotion');
  });

  test('of the same run is the same file', async () => {
    await expect(junitXml(red)).toMatchFileSnapshot('../../fixtures/golden/junit-red.xml');
  });

  test.each([
    ['a count', 'errors="0"', 'errors="1"', /errors=1, and there are 0/],
    ['an attribute', 'timestamp=', 'when=', /timestamp=undefined/],
    ['an element', 'testcase', 'case', /no such element: case/],
  ])('the rules see %s', (_, from, to, message) => {
    expect(complaints(junitXml(healthy).replaceAll(from, to)).join('\n')).toMatch(message);
  });

  test.each([
    ['an ampersand', (xml: string) => xml.replace('run r1', 'run & r1'), /not escaped/],
    ['an end', (xml: string) => xml.replace('</testsuites>', ''), /not one element/],
    ['a character', (xml: string) => xml.replace('run r1', 'run \u0007'), /does not allow/],
  ])('the parser sees %s that is wrong', (_, damage, message) => {
    expect(() => parseXml(damage(junitXml(healthy)))).toThrow(message);
  });
});
