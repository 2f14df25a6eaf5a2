/** Finds what goes with an address: its port, login, database and master name. */
import { unescape as percentDecoded } from 'node:querystring';
import { cachedByText } from '../../model/text/text-cache.ts';
import { redisWord } from '../server/signs.ts';
import { type Login, placeholder, type Route, type Setting } from './route.ts';

/** The end of a name says which part of a connection a setting holds. */
const endings = {
  masterName: /(master ?(name|set|group|id)|sentinels? (master|service|name|group)( ?name)?)$/,
  address:
    /((host( ?name)?|addr(ess(es)?)?|server|endpoint|node|ur[il]|dsn|sentinel)s?|redis service|connection strings?( \w+)?)( \d+)?$/,
  port: /\bport( number)?$/,
  password: /(?<!(tls|ssl|key) )\b(pass(word|wd)?|pwd|auth)$/,
  user: /\buser( ?name)?$/,
  database: /\b(db|database)( index| number)?$/,
  tls: /\b(tls|ssl|scheme)( enabled?)?$/,
} as const;
type Part = keyof typeof endings;

/** These words do not tell one connection from another. */
const commonWord = /\b(sentinels?|host|master|cluster|service|auth|tls|ssl|use|enabled?|\d+)\b/g;
const isOff = /^(false|no|off|0)$/i;
const isSwitch = /^(true|false|yes|no|on|off|null|~)$/i;

const readName = cachedByText(100_000, (name) => {
  const words = name
    .replaceAll(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .replaceAll(/[^a-z\d]+/g, ' ')
    .trim();
  const part = (Object.keys(endings) as Part[]).find((one) => endings[one].test(words));
  const stem = part
    ? words.replace(endings[part], (ending) => /redis/.exec(ending)?.[0] ?? '')
    : words;
  return {
    part,
    words: words.split(' '),
    connection: stem.replaceAll(commonWord, '').replaceAll(' ', '').replace(/cli$/, ''),
    isOfSentinel: words.includes('sentinel'),
  };
});

export function partOfName(name: string): Part | undefined {
  return readName(name).part;
}

export function isOfSentinel({ name }: Setting): boolean {
  return readName(name).isOfSentinel;
}

/** The settings of the same connection, those that win first: variables, and then the nearest lines. */
export function relatedTo(address: Setting, settings: readonly Setting[]): Setting[] {
  const { connection, words } = readName(address.name);
  const distance = ({ within }: Setting): number =>
    within ? Math.abs(within.line - (address.within?.line ?? 0) - 0.1) : 0;
  return settings
    .filter((one) => {
      const other = readName(one.name);
      if (one === address || one.name === '' || other.connection !== connection) return false;
      const isBeside = one.within?.text === address.within?.text;
      if (connection !== '') return isBeside || !one.within;
      // A bare PORT is the one that the app listens on.
      if (other.words.some((word) => words.includes(word))) return isBeside;
      return isBeside && (one.within ? distance(one) < 0.5 : other.part === 'masterName');
    })
    .sort((a, b) => distance(a) - distance(b));
}

/** The setting with the port for the data servers, or for the Sentinels. */
export function portSettingOf(
  related: readonly Setting[],
  ofSentinel: boolean,
): Setting | undefined {
  return related
    .filter(
      (one) =>
        partOfName(one.name) === 'port' &&
        isOfSentinel(one) === ofSentinel &&
        one.value !== '' &&
        (ofSentinel || !isTurnedOff(one, related)),
    )
    .sort((a, b) => readName(a.name).words.length - readName(b.name).words.length)[0];
}

/** `REDIS_SENTINEL_ENABLED=false` turns `REDIS_SENTINEL_HOST` off, but not `REDIS_HOST`. */
export function isTurnedOff(setting: Setting, related: readonly Setting[]): boolean {
  const own = readName(setting.name).words.join(' ');
  return related.some(
    ({ name, value }) =>
      isOff.test(value ?? '') &&
      readName(name).words.every((word) => /^(use|enabled?)$/.test(word) || own.includes(word)),
  );
}

type Parts = Pick<
  Route,
  'masterName' | 'login' | 'sentinelLogin' | 'database' | 'namedDatabase' | 'tls'
>;

/** Frameworks keep the master's name under options of their own, such as a broker's. */
function onlyMasterName(address: Setting, all: readonly Setting[]): readonly Setting[] {
  const named = all.filter(({ name }) => partOfName(name) === 'masterName');
  const isAkin = ({ name, kind, within }: Setting): boolean =>
    redisWord.test(name) ||
    (kind === 'variable' && within !== undefined) ||
    readName(name).words[0] === readName(address.name).words[0];
  return new Set(named.map(({ value }) => value)).size === 1 ? named.filter(isAkin) : [];
}

/** What the address itself says goes before the settings beside it. */
export function connectionOf(
  setting: Setting,
  { scheme, userInfo, options }: Readonly<Record<'scheme' | 'userInfo' | 'options', string>>,
  related: readonly Setting[],
  all: readonly Setting[],
  monitored: readonly string[],
): Parts {
  const inline = (name: string, value: string | undefined): Setting[] =>
    value ? [{ ...setting, name, value: scheme === '' ? value : percentDecoded(value) }] : [];
  // Libraries disagree on whether a login without a colon is a user or a password.
  const [, user, password] = /^(?:((?:\$\{[^}]*\}|[^:])*):)?(.*)$/.exec(userInfo) ?? [];
  const inPath = /(?:^\/(?:\d+\/)?|#)([a-z][\w.-]*)(?=[/?]|$)/i.exec(options)?.[1];
  const given = [
    ...inline('user', user),
    ...inline('password', user === undefined ? undefined : password),
    ...[...options.matchAll(scheme === '' ? /, ?(\w+)=([^,]*)/g : /[?&](\w+)=([^&#]*)/g)].flatMap(
      ([, name = '', value]) =>
        inline(name.replace(/^(serviceName|redis_sentinel|master)$/i, 'masterName'), value),
    ),
    // Whatever the option is called, a value that the Sentinels monitor is the master's name.
    ...inline(
      'masterName',
      monitored.find((name) =>
        options
          .split(/[?&]\w+=/)
          .slice(1)
          .includes(name),
      ),
    ),
    ...inline('masterName', /sentinel/.test(scheme) ? inPath : undefined),
    ...inline('db', /^(?:\/[a-z][\w.-]*)?\/(\d+)(?=[/?#]|$)/i.exec(options)?.[1]),
    ...related,
    ...inline('password', user === undefined ? password : undefined),
    ...(/sentinel/.test(scheme) || isOfSentinel(setting) ? onlyMasterName(setting, all) : []),
    // REDIS_PASSWORD also goes with CACHE_REDIS_HOST, and with the URL of a broker.
    ...all.filter(({ name, within }) => {
      const { part, connection } = readName(name);
      if (within || part !== 'password' || !/(redis|valkey)$/.test(connection)) return false;
      const isItsAddress = (one: Setting): boolean =>
        partOfName(one.name) === 'address' && readName(one.name).connection === connection;
      return connection.replace(redisWord, '') === '' || !all.some(isItsAddress);
    }),
  ];
  const find = (part: Part, fits: (one: Setting) => boolean = () => true): Setting | null => {
    const found = given.find(
      (one) => partOfName(one.name) === part && one.value !== '' && fits(one),
    );
    if (!found) return null;
    return placeholder.test(found.value?.trim() ?? '') ||
      (found.unexpanded && found.label !== setting.label)
      ? { ...found, value: null }
      : found;
  };
  const loginOf = (ofSentinel: boolean): Login => {
    const fits = (one: Setting): boolean =>
      isOfSentinel(one) === ofSentinel && !isSwitch.test(one.value ?? '');
    return { user: find('user', fits), password: find('password', fits) };
  };
  const tls = find('tls')?.value;
  const database = Number(find('database')?.value ?? Number.NaN);
  return {
    masterName: find('masterName'),
    login: loginOf(false),
    sentinelLogin: loginOf(true),
    database: Math.max(0, database || 0),
    ...(database >= 0 && { namedDatabase: database }),
    tls:
      /^(rediss|valkeys|tls)\b/.test(scheme) ||
      (tls ? /^(true|yes|on|1|tls|rediss)$/i.test(tls) : null),
  };
}
