import type { ExecTarget, UrlTarget } from '../../model/application/probes/probe.ts';
import { didYouMean } from '../../model/text/suggestion.ts';

/** A value, or what is wrong with the text. The reason never repeats a URL, which may hold a password. */
export type Parsed<T> = T | { readonly wrong: string };

const workloadKinds = ['deployment', 'statefulset', 'daemonset', 'replicaset', 'job', 'pod'];
/** As in kubectl. */
const shortKinds: ReadonlyMap<string, string> = new Map([
  ['deploy', 'deployment'],
  ['sts', 'statefulset'],
  ['ds', 'daemonset'],
  ['rs', 'replicaset'],
  ['po', 'pod'],
]);

export function parseUrl(text: string): Parsed<UrlTarget> {
  if (!/^http:\/\//i.test(text)) {
    return { wrong: 'a URL must begin with http://; for another protocol use a command' };
  }
  const url = /\s/.test(text) ? null : URL.parse(text);
  if (url === null) return { wrong: 'this is not a valid URL' };
  if (url.username !== '' || url.password !== '') {
    return { wrong: 'a URL cannot have a login; in a plan file, give an Authorization header' };
  }
  // The parser drops port 80.
  const port = url.port || (/^http:\/\/[^/?#]*:0*80(?:[/?#]|$)/i.test(text) ? '80' : null);
  if (port === '0') return { wrong: 'a URL cannot have port 0' };
  return {
    kind: 'url',
    service: url.hostname,
    port: port === null ? null : Number(port),
    path: url.pathname + url.search,
    method: 'GET',
    headers: {},
    body: null,
    expect: null,
  };
}

/** `deployment/web`, or `deployment/web/CONTAINER`. */
export function parseWorkload(text: string): Parsed<Pick<ExecTarget, 'workload' | 'container'>> {
  const [, given, name, container = null] =
    /^([A-Za-z]+)\/([a-z0-9][a-z0-9.-]*)(?:\/([a-z0-9][a-z0-9-]*))?$/.exec(text) ?? [];
  if (given === undefined) return { wrong: 'a workload is KIND/NAME or KIND/NAME/CONTAINER' };
  const lower = given.toLowerCase();
  const kind = shortKinds.get(lower) ?? lower;
  if (workloadKinds.includes(kind)) return { workload: `${kind}/${name}`, container };
  return {
    wrong: `${given} is no kind of workload${didYouMean(lower, workloadKinds)} (there are: ${workloadKinds.join(', ')})`,
  };
}

/** A probe as `--probe` takes it. */
export function parseProbeText(text: string): Parsed<UrlTarget | ExecTarget> {
  if (/^[a-z][a-z0-9+.-]*:\/\//i.test(text)) return parseUrl(text);
  const [, where, command = ''] = /^([^\s:]+):(.*)$/s.exec(text) ?? [];
  if (!where?.includes('/')) {
    return { wrong: 'a probe is a URL such as http://web/login, or KIND/NAME: COMMAND' };
  }
  const workload = parseWorkload(where);
  if ('wrong' in workload) return workload;
  if (command.trim() === '') return { wrong: `a command must follow ${where}:` };
  return { kind: 'exec', ...workload, command: command.trim() };
}
