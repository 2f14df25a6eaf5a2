/**
 * The words that make a name a password's, as sources of case-insensitive expressions without
 * capturing groups. Each caller says where in a name they count.
 */

/** These words surely name a password, so its value may be tried as a login or given a stand-in. */
export const surePasswordWord = '(?:pass(?:word|wd)?|pwd|[-_]pw)';

/** These words may name a secret of any kind, which is reason enough to hide its value. */
export const cautiousPasswordWord = `(?:${surePasswordWord}|passw(?:ords)?|passphrase|auth|secret|token|credential|signature|(?:api|private|access|secret).?key)`;
