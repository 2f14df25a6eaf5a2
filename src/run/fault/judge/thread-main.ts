/** The entry of the thread that judges during a run, started by dist/judge.cjs. */

import { answerOf } from '../../../checker/questions.ts';
import { serveAnswers } from '../../../platform/answering-thread.ts';

serveAnswers(answerOf);
