import { mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describeError } from '../model/errors.ts';
import type { Verdict } from '../model/verdict/verdict.ts';
import { readTextOrNull } from '../platform/files.ts';
import { writeOwnFile } from '../platform/own-files.ts';
import { commentFile } from '../report/comment.ts';
import { commentBytes, escapedCell, joinBlocks, withinLimit } from '../report/markdown.ts';
import { markedTitle } from '../report/verdict-marks.ts';
import { setOutputs } from './outputs.ts';
import { logAnnotation } from './step-log.ts';

/** A step can have several results: a run, a comparison and `fail-on`. */
interface Part {
  /** Null for a note. Any other part begins with a heading that states its verdict. */
  readonly verdict: Verdict | null;
  readonly markdown: string;
  /** What the part is about, where it is a report. */
  readonly label?: string;
}

type Ending = 'success' | 'failure' | 'error';

/** Like the job summary, the comment belongs to the process. It is null outside the main step. */
let comment: { readonly parts: Part[]; inReport?: string; inTemp?: string } | null = null;

/** Until `endComment`, the file says that the step did not finish, which holds if it is killed. */
export function beginComment(): void {
  comment = { parts: [] };
  write('error');
}

export function endComment(ending: Ending): void {
  write(ending);
  comment = null;
}

/** Adds the comment of a report that this step wrote. */
export async function commentReport(
  label: string,
  verdict: Verdict,
  reportDir: string,
): Promise<void> {
  const file = join(reportDir, commentFile);
  const markdown = await readTextOrNull(file);
  if (comment === null || markdown === null) return;
  comment.parts.push({ verdict, markdown, label });
  commentIn(reportDir);
}

/** From now on, the comment of this report is that of the whole step. */
export function commentIn(reportDir: string): void {
  if (comment !== null) comment.inReport ??= join(reportDir, commentFile);
  write('error');
}

/** The comment's temporary folder, or blank without one; null once this step has written a report. */
export function folderOfLoneComment(): string | null {
  if (comment?.inReport) return null;
  return comment?.inTemp ? dirname(comment.inTemp) : '';
}

/** Adds a verdict that no report has. */
export function commentVerdict(verdict: Verdict, why: string, markdown = ''): void {
  comment?.parts.push(verdictPart(verdict, why, markdown));
}

export function commentPart(part: Part): void {
  comment?.parts.push(part);
}

export function commentNote(markdown: string): void {
  comment?.parts.push({ verdict: null, markdown });
}

function verdictPart(verdict: Verdict, why: string, markdown: string): Part {
  return { verdict, markdown: `## ${markedTitle(verdict)}: ${escapedCell(why)}\n\n${markdown}` };
}

function write(ending: Ending): void {
  if (comment === null) return;
  try {
    // Without a report of this step, the report folder is the user's or that of another step.
    comment.inTemp ??= join(newTempFolder('comment'), commentFile);
    const file = comment.inReport ?? comment.inTemp;
    writeOwnFile(file, stepComment(comment.parts, ending));
    setOutputs({ 'comment-file': file });
  } catch (error) {
    logAnnotation('warning', `the comment could not be written: ${describeError(error)}`, {});
  }
}

/** A folder that later steps can read, and that the runner removes after the job. */
export function newTempFolder(purpose: string): string {
  const temp = process.env.RUNNER_TEMP || tmpdir();
  mkdirSync(temp, { recursive: true });
  return mkdtempSync(join(temp, `redis-k8s-chaos-${purpose}-`));
}

const worstFirst: readonly Part['verdict'][] = ['error', 'fail', 'inconclusive', 'pass', null];

/** The worst part comes first, and no heading says "Pass" unless the step succeeds. */
function stepComment(parts: readonly Part[], ending: Ending): string {
  const explains = ({ verdict }: Part): boolean =>
    ending === 'error' ? verdict === 'error' : verdict !== null && verdict !== 'pass';
  // An error may quote an input, and the runner masks the workflow's secrets in its log but in no file.
  const unfinished = verdictPart('error', 'The step did not finish', "The job's log says why.");
  const all = ending === 'success' || parts.some(explains) ? parts : [unfinished, ...parts];
  const texts = all
    .toSorted((a, b) => worstFirst.indexOf(a.verdict) - worstFirst.indexOf(b.verdict))
    .map(({ verdict, markdown, label }) => {
      if (label === undefined) return markdown;
      if (verdict === 'pass' && ending !== 'success') return markdown.replace(/.*/, `## ${label}`);
      return markdown;
    });
  return `${joinBlocks(withinShares(texts).map((text) => text.trimEnd()))}\n`;
}

/** The long texts share the room that the short ones leave, so that each keeps its beginning. */
function withinShares(texts: readonly string[]): readonly string[] {
  const sizes = texts.map((text) => Buffer.byteLength(text));
  const short = sizes.filter((bytes) => bytes <= commentBytes / texts.length);
  const leftBytes = short.reduce((left, bytes) => left - bytes, commentBytes);
  if (short.length === texts.length) return texts;
  const shareBytes = Math.floor(leftBytes / (texts.length - short.length));
  return texts.map((text) => withinLimit(text, 'the job summary', shareBytes));
}
