import { randomUUID } from 'node:crypto';
import { systemClock } from '../platform/clock.ts';
import { kernelClock } from '../platform/kernel-clock.ts';
import { type Environment, integer, requiredText } from '../pod/environment.ts';
import {
  ForbiddenError,
  type HttpService,
  readJson,
  sendJson,
  sendText,
  serveHttp,
} from '../pod/http.ts';
import { sendUnauthorized, tokenCheck } from '../pod/token.ts';
import { warmUp } from '../workload/warm-up.ts';
import { type GeneratorPoll, type GeneratorStart, generatorPort } from './generator-protocol.ts';
import { openNodeTarget } from './node-target.ts';
import { type SharedLoad, startSharedLoad } from './shared-load.ts';

/** Serves generator-protocol.ts. On SIGTERM it stops its load and hands over what it has. */
export async function startGenerator(
  env: Environment,
  host?: string,
  nowUs = systemClock.nowUs,
): Promise<HttpService> {
  const hasToken = tokenCheck(requiredText(env, 'RKC_TOKEN'));
  const boot = randomUUID();
  const kernel = kernelClock();
  const echo = () => ({ monoUs: nowUs(), boot, kernel });
  let load: SharedLoad | null = null;
  let isStopping = false;

  const routes: Readonly<Record<string, (body: unknown) => unknown>> = {
    'POST /echo': echo,
    async 'POST /warm-up'(body) {
      const { ratePerSecond } = body as Pick<GeneratorStart, 'ratePerSecond'>;
      await warmUp(ratePerSecond, nowUs, openNodeTarget);
      return {};
    },
    'POST /start'(body) {
      const start = body as GeneratorStart;
      if (start.boot !== boot) throw new ForbiddenError('this start is for another process');
      if (load !== null || isStopping) throw new ForbiddenError('a generator starts only once');
      load = startSharedLoad(start, nowUs);
      console.log(`generator ${start.index} of ${start.count} started`);
      return {};
    },
    'POST /poll'(body) {
      const poll = body as GeneratorPoll;
      if (poll.boot !== boot || load === null) throw new ForbiddenError('it was never started');
      return { ...load.poll(poll), ...echo() };
    },
  };
  const http = await serveHttp(
    async (request, response) => {
      const name = `${request.method} ${request.url}`;
      if (name === 'GET /healthz') return sendText(response, 200, 'ok\n');
      if (!hasToken(request)) return sendUnauthorized(response);
      const route = routes[name];
      if (!route) return sendText(response, 404, `no route ${name}\n`);
      sendJson(response, await route(await readJson(request)));
    },
    integer(env, 'PORT', generatorPort, { low: 0, high: 65535 }),
    host,
  );
  return {
    port: http.port,
    async stop(_lameDuckMs, graceMs) {
      isStopping = true;
      await load?.terminate();
      await http.stop(0, graceMs); // no Service leads here
    },
  };
}
