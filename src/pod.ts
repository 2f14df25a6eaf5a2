import { startGenerator } from './generator/generator.ts';
import { describeError, UsageError } from './model/errors.ts';
import { exitCodes } from './model/verdict/verdict.ts';
import { exitProcess } from './platform/exit.ts';
import { sweepKeys } from './pod/data/key-sweep.ts';
import { startExporter } from './pod/exporter.ts';
import { startHitCounter } from './pod/hit-counter/hit-counter.ts';
import type { HttpService } from './pod/http.ts';
import { startObserver } from './pod/observer/observer.ts';
import { startPolicyTrial } from './pod/policy-trial.ts';
import { startProber } from './pod/prober.ts';
import { startProxy } from './pod/proxy/proxy.ts';
import { startReaper } from './pod/reaper.ts';
import { startRoleLabeller } from './pod/role-labeller.ts';

/**
 * The programs that run inside the cluster: `node pod.cjs
 * hit-counter|observer|role-labeller|exporter|proxy|reaper|generator|prober|trial`. They exit with 0
 * on SIGTERM. `remove-keys` is no service: it prints its result and ends.
 */
const programs: Readonly<Record<string, (env: NodeJS.ProcessEnv) => Promise<HttpService>>> = {
  'hit-counter': startHitCounter,
  observer: startObserver,
  'role-labeller': (env) => startRoleLabeller(env),
  exporter: (env) => startExporter(env),
  proxy: (env) => startProxy(env),
  reaper: (env) => startReaper(env),
  generator: (env) => startGenerator(env),
  prober: (env) => startProber(env),
  trial: startPolicyTrial,
};

/**
 * A Service goes on forwarding for about this long after SIGTERM; then running requests get another
 * second.
 */
const lameDuckMs = 400;
const graceMs = 1000;

async function main(name: string | undefined): Promise<void> {
  if (name === 'remove-keys') return console.log(JSON.stringify(await sweepKeys(process.env)));
  const start = programs[name ?? ''];
  if (!start) {
    throw new UsageError(`usage: node pod.cjs ${Object.keys(programs).join('|')}`);
  }
  const service = await start(process.env);
  console.log(`${name} listens on port ${service.port}`);
  const stop = () => {
    void service.stop(lameDuckMs, graceMs).then(() => exitProcess(exitCodes.pass));
  };
  process.once('SIGTERM', stop);
  process.once('SIGINT', stop);
}

main(process.argv[2]).catch((error) => {
  console.error(describeError(error));
  exitProcess(error instanceof UsageError ? exitCodes.usage : exitCodes.error);
});
