/**
 * The names that suggest a secret. A word is the source of a case-insensitive expression without
 * capturing groups, and each caller says where in a name it counts.
 */

/** These words surely name a password, so its value may be tried as a login or given a stand-in. */
export const surePasswordWord = '(?:pass(?:word|wd)?|pwd|[-_]pw)';

/** These words may name a secret of any kind, which is reason enough to hide its value. */
export const cautiousPasswordWord = `(?:${surePasswordWord}|passw(?:ords)?|passphrase|auth|secret|token|credential|signature|(?:api|private|access|secret).?key)`;

/** A server's setting whose value is never recorded. It covers the unknown names of modules and forks. */
export const secretSetting = /^(sentinel )?\S*(pass|secret|token|credential|auth$|key$)/i;

/** A server's flag whose arguments are never quoted. */
export const sensitiveFlag = /pas|pw|auth|user|secret|token|sentinel|rename|module/i;

/** A container whose command, variables or mounts match may have a login. */
export const signOfLogin = /pass|pwd|auth|secret|cred|@/i;
