/** Whether a client may use another setting in place of a broken address, which is then no error. */
import { revealedText } from '../kube/resolved/value.ts';
import { hasEmptyHost, loopbackHost } from '../source/routes/hosts.ts';
import {
  type Address,
  type Client,
  defectOf,
  missingPod,
  type Route,
} from '../source/routes/route.ts';
import { sentinelPort } from '../source/server/signs.ts';

/**
 * How an address is broken, which decides how much another setting has to show.
 * - `wrong`: nothing shows that the client ever used it.
 * - `removed`: it worked in the base, and Redis no longer offers it.
 * - `emptied`: a change took its host or reset it to localhost, as charts do with an unused address.
 */
type Breakage = 'wrong' | 'removed' | 'emptied';

export function mayBeReplaced(
  target: Route & Address & { readonly client: Client },
  breakage: Breakage,
): boolean {
  const { client, container, setting, scheme, addresses, related, host, port } = target;
  const own = client.routes.filter((route) => route.container === container);
  const others = own.filter((route) => route.setting !== setting);
  // Most frameworks let a variable override a file or a script.
  const variables = others.filter((route) => route.setting.kind === 'variable');
  switch (breakage) {
    case 'wrong': {
      // A list needs only one address that works.
      const isListed = (seed: Address) => (seed.host !== host || seed.port !== port) && works(seed);
      if (!target.isCertain || addresses.some(isListed)) return true;
      const working = others.filter((route) => route.addresses.some(works));
      if (setting.kind !== 'variable')
        return (scheme === '' && setting.name === '') || working.length + variables.length > 0;
      // Charts often render the settings of a mode that is not in use.
      if (isOfMode(target) || port === sentinelPort) return working.length > 0;
      return working.some(
        (route) => isOfMode(route) || (route.related.includes(setting) && scheme === ''),
      );
    }
    case 'removed': {
      const isHostKey =
        setting.kind === 'file' && scheme === '' && addresses[0]?.portSetting !== setting;
      return (
        others.some((route) => route.related === related && reachesSentinels(route)) ||
        (isHostKey && variables.some((route) => defectOf(route) === null))
      );
    }
    case 'emptied':
      return own.some(mayLeadToRedis) || hasNewSetting(target, own);
  }
}

function works(address: Address): boolean {
  const { reached, proxy, defect } = address;
  return (
    (reached.length > 0 || proxy !== null) &&
    defect?.kind !== 'port' &&
    missingPod(address) === null
  );
}

function isOfMode({ setting }: Route): boolean {
  return /sentinel|cluster|tls|ssl/i.test(setting.name);
}

function reachesSentinels({ mode, isCertain, masterName, addresses }: Route): boolean {
  return (
    mode === 'sentinel' &&
    isCertain &&
    masterName !== null &&
    addresses.some(({ reached, defect }) => !defect && reached.length > 0)
  );
}

/** Whether a route names the client's own pod, in which no other container could answer. */
export function leadsToItself({ unknown, addresses }: Route): boolean {
  return (
    unknown?.mayBeThisRedis === false && addresses.every(({ host }) => loopbackHost.test(host))
  );
}

/** A route to another Redis counts only if the change brought it. */
function mayLeadToRedis(route: Route): boolean {
  const { isCertain, setting, unknown, before } = route;
  return (
    isCertain &&
    !hasEmptyHost(setting) &&
    !leadsToItself(route) &&
    (unknown?.mayBeThisRedis !== false || before?.setting.value !== setting.value)
  );
}

/** Whether the change gives the container a variable, or a source of them, that is no known route. */
function hasNewSetting({ container, before }: Route, routes: readonly Route[]): boolean {
  const old = before?.container;
  const hasNewVariable = [...container.variables.values()].some(
    ({ name, value }) =>
      value.length > 0 &&
      !routes.some(({ setting }) => setting.name === name) &&
      revealedText(value) !== revealedText(old?.variables.get(name)?.value ?? []),
  );
  const hasNewSource = container.unknownSources.some(
    ({ name }) => !old?.unknownSources.some((source) => source.name === name),
  );
  return hasNewVariable || hasNewSource;
}
