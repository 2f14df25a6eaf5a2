/** index.html of `fix`. */

import { basename } from 'node:path';
import { diffBlock } from '../report/html/fix-box.ts';
import { html, type Markup, nothing } from '../report/html/markup.ts';
import { beforeAndAfter, box, type Item } from '../report/html/overview-page.ts';
import { assumptionTexts } from '../report/text/assumptions.ts';
import { diagnosticLines } from '../report/text/diagnostics-text.ts';
import { writeOverview } from '../stored/overview.ts';
import type { FixPatch, FixReplacement, FixResult } from './result.ts';
import {
  changeFields,
  cureTitle,
  effectTexts,
  headline,
  isQualified,
  nextSteps,
  replacementTexts,
  replacementTitle,
} from './text.ts';

export function writeFixPage(reportDir: string, result: FixResult): void {
  const { verdict, patch, cure, procedure } = result;
  const questions = result.questions.map((question): Item => {
    const [message = '', ...code] = question.split('\n');
    return { message, code: code.join('\n') };
  });
  const changes = (isCure: boolean): readonly Item[] =>
    result.changes
      .filter((change) => change.isCure === isCure)
      .map((change) => ({
        id: change.workload,
        message: change.title,
        details: changeFields(change),
      }));
  const left = (isError: boolean): readonly Item[] =>
    result.left
      .filter(({ severity }) => (severity === 'error') === isError)
      .map((one) => ({
        ...one,
        code: diagnosticLines(one.exits).join('\n'),
        details: one.whyLeft ? [['not patched', one.whyLeft]] : [],
      }));
  const migration = procedure &&
    !patch?.refutedBy && [
      ...result.migrations.map(({ reason }) => reason),
      { id: basename(procedure.path), link: basename(procedure.path), message: procedure.summary },
    ];
  const lastRound = result.runs.findLast(({ name }) => name.startsWith('round-'));
  writeOverview(reportDir, {
    verdict,
    badge: verdict.toUpperCase(),
    isQualified: isQualified(result),
    reason: headline(result),
    body: (runs) => [
      box('Why', verdict === 'pass' ? 'inconclusive' : verdict, [
        ...effectTexts(result),
        ...result.reasons,
      ]),
      box('Next', 'plain', nextSteps(result)),
      box(
        replacementTitle,
        'plain',
        result.replacement ? replacementItems(result.replacement) : [],
      ),
      box('Answer this first', 'inconclusive', questions),
      box('Needs a migration where it already runs', 'inconclusive', migration || []),
      box('Errors left', 'fail', left(true)),
      box('Assumed', 'plain', assumptionTexts(result.assumes)),
      beforeAndAfter(runs, lastRound?.name),
      box(cureTitle(result), 'plain', [
        ...changes(true),
        ...(cure?.costs ?? []).map((cost) => `cost: ${cost}`),
      ]),
      box(cure || !result.only ? 'Hardening' : 'Changes', 'plain', changes(false)),
      patch ? patchSection(patch) : nothing,
      box('Warnings left', 'inconclusive', left(false)),
    ],
    notes: result.notes,
  });
}

function replacementItems(replacement: FixReplacement): readonly (Item | string)[] {
  const linked = (path: string, message: string): Item => ({
    id: basename(path),
    link: basename(path),
    message,
  });
  return [
    ...replacementTexts(replacement),
    linked(replacement.path, 'the file'),
    linked(replacement.migration, 'its migration'),
  ];
}

function patchSection({
  path,
  diff,
  isHarmful,
  refutedBy,
  isWritten,
  whyNotWritten,
}: FixPatch): Markup {
  const file = basename(path);
  const use =
    isHarmful || refutedBy
      ? `${isHarmful ? 'does harm' : 'did not end the failure'}, and is only to be read`
      : isWritten
        ? 'has been applied to your files'
        : html`is for <code>git apply</code> in the repository's root`;
  return html`<h2>Patch</h2><p><a href="${file}">${file}</a> ${use}.${whyNotWritten ? ` It was not written: ${whyNotWritten}.` : ''}</p>${diffBlock({ diff, file })}`;
}
