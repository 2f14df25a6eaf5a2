import { connect, createServer } from 'node:net';
import { trialPorts } from '../model/policy-trial.ts';
import type { Environment } from './environment.ts';
import type { HttpService } from './http.ts';
import { repeat } from './repeat.ts';

/** A connection reaches only one of several API servers, so each round makes many. */
const apiDials = 10;

/**
 * Without TARGET it listens on the trial's ports. With it, it prints a line for each round, with a
 * digit each for the allowed port, the forbidden one and the API server: 1 if it could connect.
 */
export async function startPolicyTrial(env: Environment): Promise<HttpService> {
  const { allowed, forbidden } = trialPorts;
  const { TARGET: target, KUBERNETES_SERVICE_HOST: api = '' } = env;
  if (!target) {
    for (const port of [forbidden, allowed]) createServer((one) => one.destroy()).listen(port);
    return { port: allowed, stop: async () => {} };
  }
  return repeat('trial', 50, async () => {
    const ofApi = Promise.all(
      Array.from({ length: apiDials }, () => dial(api, Number(env.KUBERNETES_SERVICE_PORT))),
    ).then((results) => Math.min(...results));
    const round = await Promise.all([dial(target, allowed), dial(target, forbidden), ofApi]);
    console.log(round.join(''));
  });
}

function dial(host: string, port: number): Promise<number> {
  const socket = connect({ host, port, timeout: 1000 });
  return new Promise<number>((done) => {
    socket.on('connect', () => done(1));
    socket.on('error', () => done(0)).on('timeout', () => done(0));
  }).finally(() => socket.destroy());
}
