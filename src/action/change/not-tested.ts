import type { FailOn } from '../../model/verdict/warning.ts';
import { escapedCell } from '../../report/markdown.ts';
import { commentNote, commentVerdict } from '../comment.ts';
import { announce, announceSkip } from '../summary.ts';
import { showWayThrough } from './waiver-line.ts';

/** Whatever a step cannot test has one outcome: a warning, which only `fail-on: warning` fails. */
export class NotTested {
  #hasWarned = false;

  /** `what` names objects and never values, because the comment shows it. */
  async part(what: string): Promise<void> {
    this.#hasWarned = true;
    await announce('warning', 'not tested', what);
    commentNote(`⚠️ **Not tested:** ${escapedCell(what)}`);
  }

  /** A whole stage. It is only a notice if that stage had nothing to test. */
  async skipped(
    stage: string,
    why: string,
    level: 'notice' | 'warning' = 'warning',
  ): Promise<void> {
    this.#hasWarned ||= level === 'warning';
    await announceSkip(level, `${stage} skipped`, why);
  }

  /** The outcome of a step in which nothing else failed. */
  async conclude(failOn: FailOn): Promise<'success' | 'failure'> {
    if (!this.#hasWarned || failOn !== 'warning') return 'success';
    const failure = 'fail-on is warning, and a part of the change was not tested';
    await announce('error', 'warnings', failure);
    commentVerdict('fail', failure);
    await showWayThrough('Check that part yourself, and set fail-on to error in the workflow.');
    return 'failure';
  }
}
