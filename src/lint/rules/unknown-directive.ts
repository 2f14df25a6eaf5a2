/** Holds a server's directives against those that its pinned version knows. */
import { ofModule } from '../../expectations/image-modules.ts';
import { parseImageName } from '../../kube/image-name.ts';
import { publicRepository } from '../../kube/original-image.ts';
import { lineAt } from '../../patch/edits.ts';
import { redactor } from '../../redact/redact.ts';
import { meantDirective } from '../../redis/directive-names.ts';
import {
  backportedOptions,
  directiveTable,
  hasTrait,
  knownUpTo,
  listedUpTo,
  optionTooNew,
  versionsByDirective,
} from '../../redis/versions.ts';
import type { Server } from '../../source/server/server.ts';
import { canonical, type Directive } from '../../source/server/settings.ts';
import {
  imageVersionOf,
  isAtLeast,
  isUnknownRelease,
  surelyHas,
} from '../../source/server/version.ts';
import type { LintRule } from '../rule.ts';

interface Unknown extends Pick<Directive, 'name' | 'origin'> {
  /** `Redis 6.2` */
  readonly title: string;
  /** A later version that knows the name. */
  readonly later: string | undefined;
  /** No patch release of the pinned version can know the name. */
  readonly isSure: boolean;
  readonly mayBeSecret?: boolean;
}

const spellings = Map.groupBy(versionsByDirective.keys(), canonical);

/** Whether the server gets the line: no script overwrites it, or edits any file. */
function arrives(server: Server, { name, isVerbatim }: Directive): boolean {
  const edits = server.beforeStart.steps.some(({ program, words, output }) => {
    const isInPlace = program !== 'grep' && words.some((word) => /^-(\w*i|-in)/.test(word));
    const writes = isInPlace || (output !== null && !output.startsWith('/dev/'));
    return /^(perl|python3?)$/.test(program) || (writes && /^(sed|awk|grep|cut|tr)$/.test(program));
  });
  return isVerbatim || (server.setting(name).state === 'set' && !edits);
}

/** The directives at which the pinned version exits, with the sure ones first. */
function unknownDirectives(server: Server): readonly Unknown[] {
  const [listed, asked] = [laterOptions(server), unknownNames(server)];
  return [...listed, ...asked.filter(({ name }) => !listed.some((one) => one.name === name))].sort(
    (a, b) => Number(b.isSure) - Number(a.isSure),
  );
}

/** The options and values that even the newest release behind the tag lacks. */
function laterOptions(server: Server): readonly Unknown[] {
  const image = imageVersionOf(server);
  if (!image || !publicRepository(String(server.container.spec.image))) return [];
  const { family, newest, name: title } = image;
  const [major = 0, minor = 0] = listedUpTo[family].split('.').map(Number);
  // What a release after the listed ones knows is open.
  if (!isAtLeast([major, minor], newest)) return [];
  const version = { family, version: newest.filter(Number.isFinite).join('.') };
  const ignoresNames =
    hasTrait(version, 'keeps-unknown-options') &&
    (server.kind === 'sentinel' || server.setting('loadmodule').state !== 'default');
  return server.settings.directives.flatMap((directive) => {
    const { name, origin } = directive;
    const found = optionTooNew(version, directive);
    if (!found || backportedOptions.includes(name) || !arrives(server, directive)) return [];
    const isForSentinel = name.startsWith('sentinel ');
    if (isForSentinel ? server.kind === 'data' : ignoresNames && found.option === name) return [];
    const since = found.release[family];
    return {
      name: found.option,
      origin,
      title,
      later: since && `${family} ${since}`,
      isSure: true,
    };
  });
}

/** The names that a real program of the pinned version refused. */
function unknownNames(server: Server): readonly Unknown[] {
  const reference = String(server.container.spec.image);
  const image = imageVersionOf(server);
  // The tag of somebody's own image may be no version of the server, and `7` floats.
  if (!image || !publicRepository(reference) || `${image.oldest}` !== `${image.newest}`) return [];
  const version = `${image.family} ${image.oldest.join('.')}`;
  const asked = directiveTable.versions[version];
  if (!asked) return [];
  const patch = /^v?\d+\.\d+\.(\d+)/.exec(parseImageName(reference).tag ?? '')?.[1];
  const mayBeNewer = patch === undefined || Number(patch) > asked.patch;
  // Since Redis 8, a module's option may have any name.
  const hasModules = surelyHas(server, 'keeps-unknown-options');
  const takesAny =
    server.kind === 'sentinel'
      ? asked.sentinelIgnoresUnknown
      : hasModules && server.setting('loadmodule').state !== 'default';
  return server.settings.directives.flatMap((directive, at, directives) => {
    const { name, words, origin } = directive;
    const isForSentinel = name.startsWith('sentinel ');
    // No version splits `--appendonly=yes`. Only the name is shown, because the value may be secret.
    const joined = /^([\w-]+)=/.exec(name)?.[1];
    if (joined && spellings.has(canonical(joined)) && !takesAny && arrives(server, directive))
      return { name: `${joined}=`, origin, title: image.name, later: undefined, isSure: true };
    // A lone word may be a placeholder, or the rest of a password.
    if (words.length === 0 || !/^(sentinel )?[a-z][\w-]*$/.test(name)) return [];
    // misspelt-directive has the better message.
    if (meantDirective(name) || (hasModules && ofModule.test(name))) return [];
    if (isForSentinel ? server.kind === 'data' : takesAny) return [];
    // A version may know only one of a directive's synonyms.
    const all = spellings.get(name) ?? [];
    const line = ` ${lineAt(origin)
      ?.toLowerCase()
      .replaceAll(/^\W+|--/g, ' ')} `;
    const written = all.find((one) => line.includes(` ${one} `));
    const known = (written ? [written] : all).flatMap((one) => versionsByDirective.get(one) ?? []);
    if (known.includes(version) || (mayBeNewer && backportedOptions.includes(name))) return [];
    const later = known.find(
      (one) =>
        one.startsWith(image.family) && one.localeCompare(version, 'en', { numeric: true }) > 0,
    );
    const found = {
      name: written ?? name,
      origin,
      title: image.name,
      later,
      isSure: !(mayBeNewer && later),
      mayBeSecret: all.length === 0 && followsSecret(directives.slice(0, at)),
    };
    return arrives(server, directive) ? found : [];
  });
}

export function unknownReleaseNotes(server: Server): readonly string[] {
  const image = imageVersionOf(server);
  if (!image || !isUnknownRelease(image) || !publicRepository(String(server.container.spec.image)))
    return [];
  return [
    `${image.name} is newer than ${knownUpTo[image.family]}, the last version that this tool knows, so what depends on the version is not judged; a run with --provider kind asks the image itself`,
  ];
}

export const unknownDirectiveRule: LintRule = {
  id: 'unknown-directive',
  description: "the version that the image's tag pins does not know a directive or its value",
  severity: {
    errorWhen:
      'the version that added the directive is known, or no newer patch release can have it',
    isError: (server, previous) => firstUnknown(server, previous)?.isSure === true,
  },
  fix: { summary: 'Remove the directive, correct its name, or use a version that knows it' },
  confirm: '--provider kind --fault noop',
  of: 'both',
  check(server, previous) {
    const found = firstUnknown(server, previous);
    if (!found) return null;
    const { name, origin, title, later, isSure, isOld, mayBeSecret } = found;
    const doubt = isSure ? '' : ', unless a recent patch release added it';
    const known = later ? `; version ${later.split(' ')[1]} knows it` : '';
    const hint = name.endsWith('=') ? '; give the value as a word of its own' : known;
    return {
      origin,
      isOld,
      // Nothing shows whether the value of an unknown directive is a secret.
      snippet: null,
      message: `the ${server.kind === 'data' ? 'server' : 'Sentinel'} exits at its start: ${title} does not know the directive ${mayBeSecret ? 'in this line' : name}${doubt}${hint}`,
    };
  },
};

/** A line below a password may be the rest of that password. */
function followsSecret(earlier: readonly Directive[]): boolean {
  const last = earlier.findLast(({ name }) => spellings.has(name));
  const line = [last?.name, ...(last?.words ?? [])].map((word) => word ?? 'hidden').join(' ');
  return redactor({ anywhere: [], asWords: [] })(line) !== line;
}

/** An old mistake must not hide one that a change adds. */
function firstUnknown(
  server: Server,
  previous?: Server,
): (Unknown & { isOld: boolean }) | undefined {
  const old = previous ? unknownDirectives(previous).map(({ name }) => name) : [];
  const all = unknownDirectives(server).map((one) => ({ ...one, isOld: old.includes(one.name) }));
  return all.find(({ isOld }) => !isOld) ?? all[0];
}
