import { othersReady } from '../setup/start/ready.ts';
import type { ObservedStage } from '../stage.ts';
import { readyAfterForming, startAppsAnew } from './apps-after-forming.ts';
import { growthAtRest } from './counter-keys.ts';
import { findPage, ownPage, type Page } from './find-page.ts';
import { throwIfWritesRefused } from './refused-writes.ts';
import { appService, portText } from './service-ports.ts';
import { untriedApps } from './untried-apps.ts';
import { probesThatHit } from './visitors.ts';

/**
 * Finds the page that the load will request (our own app's or the user's) and who else requests it,
 * and records both.
 * @param formedByUs whether the servers were no cluster yet when the app started
 */
export async function appPage(stage: ObservedStage, formedByUs: boolean): Promise<Page> {
  await (formedByUs ? readyAfterForming(stage) : othersReady(stage));
  const { app, objects, shipped, existing } = stage.setup;
  const { service } = app;
  if (app.own) {
    const untried = shipped || existing !== null ? [] : untriedApps(objects);
    const beside = untried.length > 0 ? { untried } : {};
    stage.recorder.record({ kind: 'app', own: true, service, ...beside });
    return ownPage(stage);
  }
  const theirs = appService(objects, service);
  const startAnew = () => startAppsAnew(stage, 'answered with errors');
  const page = await findPage(stage, theirs, formedByUs ? startAnew : null).catch(
    async (error: unknown) => {
      await throwIfWritesRefused(stage);
      throw error;
    },
  );
  const { port, path, pattern, key, master } = page;
  const at = port === null ? '' : ` port ${portText(port)},`;
  stage.progress.say(`page: Service ${service},${at} path ${path}, counted under ${key}`);
  const visitors = port === null ? [] : probesThatHit(objects, theirs, port, path);
  stage.recorder.record({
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
    rest: await growthAtRest(stage, page),
  });
  return page;
}
