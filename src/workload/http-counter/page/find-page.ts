import { UsageError } from '../../../model/errors.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { authorityOf } from '../../../redis/address.ts';
import { type DriverContext, NoCounterFound, noticeMs } from '../../driver.ts';
import { portsToTry, portText, type ServicePort } from '../../service-ports.ts';
import type { Site } from './get-page.ts';
import { addressesIn, forwarded } from './page-links.ts';
import { maxRedirects } from './page-request.ts';
import { probeAdvice, type ServedPage } from './probe-advice.ts';
import { type CountingPage, type Failure, tryPage } from './try-page.ts';

/** The page that the load requests, and the number that it reads there. */
export interface Page extends CountingPage {
  readonly port: ServicePort;
}

/**
 * An app whose pods are ready may still have to find Redis, ms: it waits between its tries, or for
 * what labels the master every minute.
 */
const timeoutMs = 70_000;
const retryMs = 500;
/** How many pages of one app are tried. */
const maxPages = 8;

/**
 * Finds the user's page: its port, path, number and key, each as the plan names it or found by
 * trying. The counter is the number that grows when the page is requested, and its key the one that
 * grows with it.
 * @param restartApp starts the app again, once, when it goes on answering with errors
 * @throws UsageError when the page answers but its counter cannot be told, naming the flags that
 * would help
 * @throws NoCounterFound when no page answered at all
 */
export async function findPage(
  context: DriverContext,
  service: KubeObject,
  restartApp: (() => Promise<void>) | null = null,
): Promise<Page> {
  const { plan, clock, signal, progress } = context;
  const { name } = service.metadata;
  const ports = portsToTry(service, plan.load.port);
  let startUs = clock.nowUs();
  let restart = restartApp;
  for (;;) {
    const failures: { readonly text: string; readonly lasting: boolean }[] = [];
    let served: ServedPage | null = null;
    for (const port of ports) {
      const tried = await tryPort(context, name, port);
      if ('origin' in tried) return tried;
      failures.push({ text: `port ${portText(port)} ${tried.why}`, lasting: tried.permanent });
      if (tried.served !== undefined) served ??= { port, page: tried.served };
    }
    const seen = failures.map(({ text }) => text).join('; ');
    progress.status(seen);
    const triedMs = (clock.nowUs() - startUs) / 1000;
    const isPermanent = failures.every(({ lasting }) => lasting);
    if (restart !== null && !isPermanent && triedMs > noticeMs) {
      await restart();
      restart = null;
      startUs = clock.nowUs();
      continue;
    }
    if (isPermanent || triedMs > timeoutMs) {
      const what = `Service ${plan.load.service ?? name} has no page that counts its requests: ${seen}`;
      if (failures.some(({ lasting }) => lasting)) {
        throw new UsageError(
          `${what}; name it with --service-port, --path, --pattern and --key (in a plan: workload). ${probeAdvice(plan.load, served, ports)}`,
        );
      }
      throw new NoCounterFound(what);
    }
    await clock.sleep(retryMs, signal);
  }
}

/** Tries the page as it is, and then under the addresses by which the app wants to be asked. */
async function tryPort(
  context: DriverContext,
  service: string,
  port: ServicePort,
): Promise<Page | Failure> {
  const endpoint = await context.provider.endpoint(service, context.signal, port.port);
  const origin = `http://${authorityOf(endpoint)}`;
  const first = await tryPages(context, { origin, headers: {} });
  if ('origin' in first) return { ...first, port };
  if (!first.refused) return first;
  const addresses = [first.redirect ?? [], addressesIn(context.setup.objects)].flat();
  for (const [tries, address] of addresses.entries()) {
    const tried = await tryPages(context, { origin, headers: forwarded(address) });
    if ('origin' in tried) return { ...tried, port };
    if (tried.redirect && tries < maxRedirects) addresses.push(tried.redirect);
  }
  return first;
}

/** Tries the wanted page and then what it leads to; fails with the reason of the first. */
async function tryPages(context: DriverContext, site: Site): Promise<CountingPage | Failure> {
  const { load, setup } = context.plan;
  const pages = [load.path ?? '/'];
  let first: Failure | null = null;
  for (const page of pages) {
    const tried = await tryPage(context, site, page);
    if ('origin' in tried) return tried;
    first ??= tried;
    if (tried.served !== undefined) first = { served: tried.served, ...first };
    // In a set-up that was there before, a form may do anything.
    const leads = (tried.links ?? []).filter((to) => !(setup.existing && to.startsWith('POST ')));
    for (const to of leads) if (!pages.includes(to) && pages.length < maxPages) pages.push(to);
  }
  return first ?? { why: 'has no page', permanent: true };
}
