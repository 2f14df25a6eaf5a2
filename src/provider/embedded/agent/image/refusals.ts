import { modulesFolder, ofModule } from '../../../../expectations/image-modules.ts';
import { unresolvedDirectives } from '../../../../expectations/log-lines.ts';
import {
  backportedOptions,
  directiveTable,
  hasTrait,
  isBefore,
  isBeyondTable,
  knows,
  type Listed,
  listedFrom,
  listedUpTo,
  type Release,
  releases,
  removedOption,
  type ServerVersion,
  type Trait,
  versionsByDirective,
} from '../../../../redis/versions.ts';
import { youngerOptions } from './younger-options.ts';

/** A local server and its redis-cli in the place of an image's. */
export interface StandIn {
  readonly named: ServerVersion;
  readonly local: ServerVersion;
  /** The user chose the program by its path, so the provider does not see the image's version. */
  readonly chosen: boolean;
}

/** What a stand-in does not know. `name` is never a value of the user's, which may be a secret. */
export interface Refusal {
  /**
   * `choice` is a word that a known option does not offer, and `value` any other value of one.
   * `ignored` is an unknown option of a Sentinel, `form` a line that only older versions take, and
   * `unparsed` a refusal in words that we cannot read.
   */
  readonly kind: Listed | 'choice' | 'value' | 'ignored' | 'form' | 'unparsed';
  readonly name: string;
}

/** Whether the local program is of another family or minor version, or may be. */
export function isAnotherVersion({ named, local }: StandIn): boolean {
  const minor = (version: string | null) => /^\d+\.\d+/.exec(version ?? '')?.[0];
  const wanted = minor(named.version);
  return named.family !== local.family || wanted === undefined || wanted !== minor(local.version);
}

function namesIn(of: readonly Release[], kind: Listed): readonly string[] {
  return of
    .flatMap((release) => release[kind]?.split(' ') ?? [])
    .map((name) => name.replaceAll('|', ' '));
}

/** The names that the named version has and the local one lacks. */
function younger({ named, local }: StandIn, kind: Listed): readonly string[] {
  // redis-cli may be of another version than the server, and is asked about its flags.
  const added = releases.filter(
    (one) => knows(named, one) && (kind === 'flag' || !knows(local, one)),
  );
  const { leftOut, renamed, telling } = youngerOptions(named, local);
  const options = kind === 'option' ? [...leftOut, ...Object.keys(renamed), ...telling] : [];
  return [...namesIn(added, kind), ...options];
}

/** The options of the named version at which the local server exits, some with their value. */
export function lackedOptions(standIn: StandIn): readonly string[] {
  const { leftOut, renamed } = youngerOptions(standIn.named, standIn.local);
  return younger(standIn, 'option').filter((name) => !leftOut.includes(name) && !(name in renamed));
}

/** The beginnings of commands that the named version takes and the local server refuses. */
export function youngerCommands(standIn: StandIn): readonly string[] {
  const settable = younger(standIn, 'option').filter((name) => !name.startsWith('sentinel '));
  return [...younger(standIn, 'command'), ...settable.map((name) => `config set ${name}`)];
}

/** The image of Redis 8 comes with modules, which no local program has. */
const imageModules: Refusal = { kind: 'option', name: 'loadmodule' };

export function lacksModules({ named }: StandIn): boolean {
  return hasTrait(named, 'image-has-modules');
}

function isOfModule(standIn: StandIn, { name }: Refusal): boolean {
  return ofModule.test(name) && lacksModules(standIn);
}

/** Redis 8 keeps unknown options for its modules. A Sentinel loads none, and never checks them. */
export function hasStricterSentinel({ named, local, chosen }: StandIn): boolean {
  return (
    !chosen && hasTrait(named, 'keeps-unknown-options') && !hasTrait(local, 'keeps-unknown-options')
  );
}

/** Whether the local version makes a demand that the named one is known not to make. */
export function isStricterIn({ named, local, chosen }: StandIn, trait: Trait): boolean {
  return !chosen && !hasTrait(named, trait) && hasTrait(local, trait);
}

/** The form of a refused line, if the named version takes that form. */
function olderForm(standIn: StandIn, words: readonly string[], reason: string): string | null {
  // The name resolves, because `hostLookups` has passed.
  if (/resolve.* hostname/.test(reason) && isStricterIn(standIn, 'resolve-hostnames'))
    return `a host name in sentinel ${words[1]}`;
  // Older versions check a save line only if it has two values.
  if (
    words[0] === 'save' &&
    words.length !== 3 &&
    reason.includes('Invalid save') &&
    isStricterIn(standIn, 'strict-save-line')
  )
    return 'this form of save';
  return null;
}

/** Whether a real program of this minor version knew the directive; null if none was asked. */
function tableHas({ family, version }: ServerVersion, directive: string): boolean | null {
  const key = `${family} ${/^\d+\.\d+/.exec(version ?? '')?.[0]}`;
  return key in directiveTable.versions
    ? !!versionsByDirective.get(directive)?.includes(key)
    : null;
}

const unknownName = /^(Bad directive|Unrecognized sentinel).*/;
/**
 * Complaints that do not depend on the version: about a line's form, a value's type, a file, an
 * address or a contradiction. Any other, such as a range, may be the stand-in's own.
 */
const ofEveryVersion =
  /Unbalanced quotes|wrong number of arguments|memory (or percent )?value|be parsed|yes'? or '?no|Malformed|negative or zero|Invalid (master |save )?(port|parameters)|Quorum must|No such|non existing|Not a directory|Permission denied|Can't (open|resolve)|Duplicate|not allowed in cluster mode|not in sentinel mode|can't be a path/i;

/** What a server refused at its start, by its last output; null when every version would. */
export function refusalInLog(standIn: StandIn, log: string): Refusal | null {
  if (log.includes(`Can't load module from ${modulesFolder}`)) return imageModules;
  const rule = /'[+-](@?[\w|.-]+)'(?: for the user named '.*')?: Unknown command/
    .exec(log)?.[1]
    ?.toLowerCase()
    .replace('|', ' ');
  if (rule !== undefined) return { kind: 'command', name: rule };
  if (/because of ACL errors: .*Syntax error/.test(log)) return { kind: 'value', name: 'aclfile' };
  const [, line, reason = ''] =
    /FATAL CONFIG FILE ERROR[^>]*>>> '([^\n]*)'\r?\n(.+)/.exec(log) ?? [];
  if (line !== undefined) return refusedOption(standIn, line, reason);
  // The log is read as it grows, so the block may not have reached its reason yet.
  const other =
    /FATAL CONFIG FILE ERROR.*\n(?:Reading .*\n)?(?:>>> [^\n]*\n)?(?!Reading |>>> )(.+)/.exec(
      log,
    )?.[1];
  if (other !== undefined && !ofEveryVersion.test(other)) return { kind: 'unparsed', name: '' };
  const all = unresolvedDirectives(log).flatMap(
    (directive) => refusedOption(standIn, directive, 'Bad directive') ?? [],
  );
  // Prefer an option that the image's own version also rejects: that is enough to judge the set-up.
  return (
    all.find((refusal) => !isOfModule(standIn, refusal) && namedHas(standIn, refusal) === 'no') ??
    all[0] ??
    null
  );
}

function refusedOption(standIn: StandIn, line: string, reason: string): Refusal | null {
  const [first = '', ...values] = line.toLowerCase().replaceAll('"', '').split(/\s+/);
  const form = olderForm(standIn, [first, ...values], reason);
  if (form !== null) return { kind: 'form', name: form };
  const listed = [...younger(standIn, 'option'), ...namesIn(releases, 'option')].find((name) => {
    const [option, value] = name.split(' ');
    return option === first && (value === undefined || values.includes(value));
  });
  if (listed !== undefined && !ofEveryVersion.test(reason.replace(unknownName, '')))
    return { kind: 'option', name: listed };
  // No option is without a value, and a lone word may be the rest of a password.
  if (values.length === 0 || !/^[\w.-]+$/.test(first)) return null;
  if (reason.startsWith('No such command')) return { kind: 'command', name: values[0] ?? '' };
  const name = first === 'sentinel' ? `sentinel ${values[0]}` : first;
  if (reason.includes('must be one of')) return { kind: 'choice', name };
  if (unknownName.test(reason)) return { kind: 'option', name };
  return ofEveryVersion.test(reason) ? null : { kind: 'value', name };
}

/** Whether the named version has what its stand-in refused. */
function namedHas(standIn: StandIn, { kind, name }: Refusal): 'yes' | 'no' | 'unknown' {
  const { named, local, chosen } = standIn;
  if (kind === 'ignored' || kind === 'form') return 'yes';
  if (kind === 'option' && tableHas(named, name) && tableHas(local, name) === false) return 'yes';
  const isListed = kind !== 'choice' && kind !== 'value' && kind !== 'unparsed';
  const others = isListed ? younger(standIn, kind) : [];
  const known = kind === 'command' ? youngerCommands(standIn) : others;
  if (known.includes(name)) return 'yes';
  if (chosen || !isAnotherVersion(standIn)) return 'no';
  if (named.version === null || kind === 'value' || kind === 'unparsed') return 'unknown';
  if (isBeyondTable(local) || backportedOptions.includes(name)) return 'unknown';
  const isOlder = named.family === local.family && !isBefore(local.version ?? '0', named.version);
  if (isBefore(named.version, '7.0') && name === removedOption) return 'yes';
  if (isBefore(named.version, listedFrom)) return 'unknown';
  if (isOlder && named.version.includes('.')) return 'no';
  const undated = releases.filter((one) => one.orEarlier && one[named.family] !== undefined);
  if (isListed && namesIn(undated, kind).includes(name)) return 'unknown';
  const newest = named.version.includes('.') ? named.version : `${named.version}.99`;
  return isBefore(listedUpTo[named.family], newest) ? 'unknown' : 'no';
}

const kindNames: Readonly<Record<Exclude<Refusal['kind'], 'form' | 'unparsed'>, string>> = {
  flag: 'the redis-cli option',
  command: 'the command',
  option: 'the option',
  choice: 'the value of',
  value: 'the value of',
  ignored: "the Sentinel's option",
};

/**
 * Why the run cannot go on; null when the named version refuses the same, so that the set-up is
 * judged by what follows.
 * @param description `redis:8.0 is the local Redis 7.0.15`
 */
export function refusalMessage(
  standIn: StandIn,
  refusal: Refusal,
  description: string,
  isBitnami = false,
): string | null {
  if (refusal.kind === 'form')
    return `${description}, which exits at ${refusal.name}. The image's version accepts that line, so the run gives no verdict; run with --provider kind`;
  if (refusal.kind === 'unparsed') {
    if (namedHas(standIn, refusal) === 'no') return null;
    return `${description}, which refuses its configuration. The tool cannot tell whether the image's version would too; run with --provider kind`;
  }
  if (refusal === imageModules) {
    if (!lacksModules(standIn)) return null;
    return `${description}, without the image's modules, and the set-up loads one; run with --provider kind`;
  }
  if (isOfModule(standIn, refusal))
    return `${description}, without the image's modules, so it cannot judge ${kindNames[refusal.kind]} ${refusal.name}; run with --provider kind`;
  const has = namedHas(standIn, refusal);
  if (has === 'no') return null;
  const owner = standIn.named.version === null ? 'A newer version' : "The image's version";
  const takes = refusal.kind === 'ignored' ? 'starts with it' : 'has it';
  const verdict =
    has === 'yes'
      ? `${owner} ${takes}, so the set-up is not at fault`
      : "The tool cannot tell whether the image's version has it, or whether it is a mistake";
  // A mapped image would lose Bitnami's libraries.
  const wayOut = isBitnami
    ? `put a newer ${standIn.named.family}-server first on PATH`
    : 'name a newer server with --image NAME=/PATH/redis-server';
  return `${description}, which does not know ${kindNames[refusal.kind]} ${refusal.name}. ${verdict}; ${wayOut}, or run with --provider kind`;
}
