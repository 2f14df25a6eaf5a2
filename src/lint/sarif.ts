import { mkdir, stat, writeFile } from 'node:fs/promises';
import { dirname, isAbsolute, relative, resolve, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { exampleFix } from '../checker/fixes/tailor.ts';
import { describeError, UsageError } from '../model/errors.ts';
import { manualLink } from '../model/text/manual-link.ts';
import type { Place } from '../model/verdict/fix.ts';
import { shownIn } from '../platform/outlet.ts';
import { recordOutput } from '../platform/own-checkout.ts';
import { toolVersion } from '../platform/tool-version.ts';
import { fixLines } from '../report/text/fix-text.ts';
import { guardPath } from '../source/render/outside-references.ts';
import { lintRules } from './catalogue.ts';
import type { LintResult } from './result.ts';

/** The findings as a SARIF 2.1.0 log, with paths relative to `root`. */
export function sarifOf({ findings }: LintResult, root: string): object {
  const rules = lintRules.map(({ id, severity, description, fix }) => ({
    id,
    shortDescription: { text: description },
    fullDescription: { text: `${description}. ${fix.summary}.` },
    help: { text: fixLines(exampleFix(fix)).join('\n') },
    helpUri: manualLink('lint rule', id),
    defaultConfiguration: { level: severity === 'error' ? 'error' : 'warning' },
  }));
  const results = findings.map(({ id, severity, namespace, message, fix, confirm }) => {
    const value = fix.place.value === undefined ? '' : ` (chart value ${fix.place.value})`;
    const where = namespace === undefined ? '' : `In namespace ${namespace}: `;
    const text = `${where}${message}. ${fix.summary}${value}. Confirm with: ${confirm}`;
    return {
      ruleId: id,
      ruleIndex: lintRules.findIndex((rule) => rule.id === id),
      level: severity,
      // Brackets would start a link, and braces a placeholder (SARIF 3.11.5 and 3.11.6).
      message: { text: text.replaceAll(/[[\]]/g, '\\$&').replaceAll(/[{}]/g, '$&$&') },
      locations: [locationOf(fix.place, root, namespace)],
    };
  });
  return {
    $schema: 'https://json.schemastore.org/sarif-2.1.0.json',
    version: '2.1.0',
    runs: [{ tool: { driver: { name: 'redis-k8s-chaos', version: toolVersion, rules } }, results }],
  };
}

/**
 * GitHub refuses the whole log for one result without a file and a line, but the file need not
 * exist. So a chart without a values file gets its template, and an object from standard input
 * gets `no-file/KIND/NAME`. A finding's namespace goes before the kind.
 */
function locationOf(
  { object, template, file = template, line = 1 }: Place,
  root: string,
  namespace?: string,
): object {
  const folders = namespace === undefined ? ['no-file'] : ['no-file', namespace];
  const uri =
    file === undefined ? relativeUri([...folders, ...object.split(' ')]) : uriOf(file, root);
  return {
    physicalLocation: { artifactLocation: { uri }, region: { startLine: line } },
    logicalLocations: [{ name: object, kind: 'object' }],
  };
}

function uriOf(file: string, root: string): string {
  const path = relative(root, resolve(file));
  const isOutside = path.startsWith('..') || isAbsolute(path);
  return isOutside ? pathToFileURL(file).href : relativeUri(path.split(sep));
}

function relativeUri(segments: readonly string[]): string {
  return segments.map(encodeURIComponent).join('/');
}

/** @throws UsageError when the file cannot be written */
export async function writeSarif(path: string, result: LintResult, root = process.cwd()) {
  await guardPath(path);
  try {
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, `${JSON.stringify(sarifOf(shownIn(result), root), null, 2)}\n`);
    if ((await stat(path)).isFile()) recordOutput(path);
  } catch (cause) {
    throw new UsageError(`cannot write the SARIF file ${path}: ${describeError(cause)}`, { cause });
  }
}
