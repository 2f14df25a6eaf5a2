import { ofKind } from '../../checker/run-index.ts';
import { ledgerKey } from '../../redis/ledger-key.ts';
import { counterReads } from '../counter-reads.ts';
import type { Driver, DriverContext, RunServices, Session } from '../driver.ts';
import { announceRepeat, watchRepeatedValues } from '../repeated-values.ts';
import { appService, portText } from '../service-ports.ts';
import { idleGrowth, idleMs } from './page/counter-keys.ts';
import { findPage } from './page/find-page.ts';
import { probesRequestingPage } from './page/kubelet-probes.ts';
import { isTooSlow, throwIfTooSlow } from './page/page-pattern.ts';
import { pageProtocol } from './page/page-request.ts';
import type { CountingPage } from './page/try-page.ts';
import { findLedger, type PageLedger } from './page-ledger.ts';

/** Finds the page of the user's app that counts its requests, and what else requests it. */
export const openHttpCounter: Driver = async (context, services) => {
  const { app, objects } = context.setup;
  const service = appService(objects, app.service);
  const page = await findPage(context, service, services.restartApp);
  const { port, path, pattern, key, master } = page;
  context.progress.say(
    `page: Service ${app.service}, port ${portText(port)}, path ${path}, counted under ${key}`,
  );
  const ledger = await findLedger(context, services, page);
  if (ledger) {
    const unnamed = ledger.namesServer ? '' : ', but x-node does not name the server';
    context.progress.say(`ledger: the app logs each request in ${ledgerKey(key)}${unnamed}`);
  }
  const home = master === null ? {} : { master };
  const discovered = {
    page: { port: port.port, path, pattern: pattern.source, key, ...home },
    visitors: probesRequestingPage(objects, service, port, path),
    rest: await idleGrowth(context, page),
  };
  return { ...pageSession(context, services, page, ledger), discovered };
};

/** Drives a page that was found. */
export function pageSession(
  context: DriverContext,
  services: RunServices,
  page: CountingPage,
  ledger: PageLedger | null = null,
): Session {
  const { clock, recorder, signal } = context;
  const { key, pattern } = page;
  const reads = counterReads(context, services, [key]);
  const repeated = watchRepeatedValues();
  return {
    origin: page.origin,
    protocol: pageProtocol(page, ledger?.namesServer),
    keys: [key],
    ownKeys: [],
    aim: key,
    readInitial: () => reads.initial(ledger?.length),
    async readFinal(acknowledged) {
      await reads.final(ledger?.record);
      // With a surplus, growth without our load tells external traffic from double counting.
      const initial = ofKind(recorder.events, 'initial').find((event) => event.key === key);
      const startUs = clock.nowUs();
      const from = await reads.peek(key);
      if (!initial || !(from - initial.value > (acknowledged.get(key) ?? 0))) return;
      await clock.sleep(idleMs, signal);
      const grown = (await reads.peek(key)) - from;
      const overMs = Math.round((clock.nowUs() - startUs) / 1000);
      if (grown >= 0) recorder.record({ kind: 'idle-growth', key, grown, overMs });
    },
    observe: (operation) => announceRepeat(repeated, operation),
    contradiction: () => (isTooSlow(pattern) ? '--pattern takes too long' : repeated.first),
    // Pages that were not searched would look like an outage.
    validate: () => throwIfTooSlow(pattern),
  };
}
