import type { TopologyContext } from '../context.ts';
import { awaitOtherPods } from '../setup/start/ready.ts';
import { readyAfterForming, restartApps } from './apps-after-forming.ts';
import { growthAtRest } from './counter-keys.ts';
import { findPage, ownPage, type Page } from './find-page.ts';
import { probesRequestingPage } from './page-probes.ts';
import { throwIfWritesRefused } from './refused-writes.ts';
import { appService, portText } from './service-ports.ts';
import { untriedApps } from './untried-apps.ts';

/**
 * Finds the page that the load will request (our own app's or the user's) and who else requests it,
 * and records both.
 * @param formedByUs whether the servers were no cluster yet when the app started
 */
export async function appPage(context: TopologyContext, formedByUs: boolean): Promise<Page> {
  await (formedByUs ? readyAfterForming(context) : awaitOtherPods(context));
  const { app, objects, shipped, existing } = context.setup;
  const { service } = app;
  if (app.own) {
    const untried = shipped || existing !== null ? [] : untriedApps(objects);
    const beside = untried.length > 0 ? { untried } : {};
    context.recorder.record({ kind: 'app', own: true, service, ...beside });
    return ownPage(context);
  }
  const theirs = appService(objects, service);
  const reset = () => restartApps(context, 'answered with errors');
  const page = await findPage(context, theirs, formedByUs ? reset : null).catch(
    async (error: unknown) => {
      await throwIfWritesRefused(context);
      throw error;
    },
  );
  const { port, path, pattern, key, master } = page;
  const at = port === null ? '' : ` port ${portText(port)},`;
  context.progress.say(`page: Service ${service},${at} path ${path}, counted under ${key}`);
  const visitors = port === null ? [] : probesRequestingPage(objects, theirs, port, path);
  context.recorder.record({
    kind: 'app',
    own: false,
    service,
    page: {
      port: port?.port ?? null,
      path,
      pattern: pattern.source,
      key,
      ...(master === null ? {} : { master }),
    },
    visitors,
    rest: await growthAtRest(context, page),
  });
  return page;
}
