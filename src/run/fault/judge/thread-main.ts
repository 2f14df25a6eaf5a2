/** The entry of the thread that judges during a run, started by dist/judge.cjs. */

import { serveAnswers } from '../../../platform/answering-thread.ts';
import { answerOf } from './questions.ts';

serveAnswers(answerOf);
