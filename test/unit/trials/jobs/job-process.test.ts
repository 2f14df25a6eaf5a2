/** The command's side of a job, against small programs that speak the job's messages. */
import { expect, test } from 'vitest';
import { InterruptedError, WriteError } from '../../../../src/model/errors.ts';
import type { UndoLog } from '../../../../src/provider/provider.ts';
import { openJobProcess } from '../../../../src/trials/jobs/job-process.ts';
import { calmContext, passed } from './scripted-jobs.ts';

const order = { plan: passed.plan, writesPatch: false };
const unused: UndoLog = { record: async () => '', done: async () => {} };

/** @param onMessage the body of a function of `m` */
function jobThat(onMessage: string, undo = unused) {
  const program = `process.on('message', (m) => {
    const end = (failure) => process.send({ kind: 'result', result: { failure } });
    if (m.kind === 'close') process.send({ kind: 'closed' }, () => process.exit());
    ${onMessage}
  })`;
  return openJobProcess({ id: 'r1', stateDir: '', undo }, ['-e', program]);
}

test('a job that dies fails its run without what it printed, and is not used again', async () => {
  const job = jobThat(`if (m.kind === 'run') process.send({ kind: 'begin' }, () => {
    console.error('hunter2');
    process.kill(process.pid, 'SIGKILL');
  })`);
  await expect(job.run(order, calmContext)).rejects.toMatchObject({
    name: 'InfrastructureError',
    message: 'the process of a job ended (SIGKILL)',
  });
  expect(job.isUsable()).toBe(false);
  await job.close();
});

test('a job that cannot be loaded says why', async () => {
  const job = openJobProcess({ id: 'r1', stateDir: '', undo: unused }, ['/no/such/cli.cjs']);
  await expect(job.run(order, calmContext)).rejects.toThrow(/exit code 1.*Cannot find module/s);
});

test('a job learns that its undo could not be written', async () => {
  const record = () => Promise.reject(new WriteError('journal', new Error('disk full')));
  const job = jobThat(
    `if (m.kind === 'run') process.send({ kind: 'record', call: 1, undo: { kind: 'hold' } });
    if (m.kind === 'journalled') end(m.error)`,
    { ...unused, record },
  );
  const { failure } = await job.run(order, calmContext).finally(() => job.close());
  expect(failure).toMatchObject({ message: 'cannot write journal: disk full' });
});

test('an abort reaches the job with its reason', async () => {
  const job = jobThat(`if (m.kind === 'run') process.send({ kind: 'first-fault' });
    if (m.kind === 'abort') end(m.reason)`);
  const abort = new AbortController();
  const onFirstFault = () => abort.abort(new InterruptedError('stopped by SIGINT'));
  const running = job.run(order, { ...calmContext, signal: abort.signal, onFirstFault });
  const { failure } = await running.finally(() => job.close());
  expect(failure).toEqual(new InterruptedError('stopped by SIGINT'));
});
