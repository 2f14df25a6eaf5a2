/** Some apps name a channel after their pod or connection, so a healthy subscriber returns under a new name. */

const uuid = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi;
/** The template's hash and the random end of a Deployment's pod. */
const podSuffix = /-(?=[a-z]*\d)[a-z\d]{8,10}-[a-z\d]{5}(?![a-z\d])/g;
const generatedWords = [
  /^(?=.*\d)[\da-f]+$/i,
  // Kubernetes makes the suffixes of names from this alphabet.
  /^[bcdfghjklmnpqrstvwxz24-9]{5,10}$/,
  /^(?=.*\d[a-z]).{6,}$/i,
];
/** An id in base64url has `-` and `_` in it. The plain words before it are no part of it. */
const longToken = /((?:[a-z]{4,}[-_])*)([\w-]{11,})/g;

/** Unlike camel case, a random mix has capitals that begin no word. */
function isRandomMix(token: string): boolean {
  return /[a-z]/.test(token) && (token.match(/[A-Z](?![a-z]{3})/g)?.length ?? 0) >= 2;
}

/** A name without its numbers and generated ids. Names of one shape are alike. */
function shapeOf(name: string): string {
  return name
    .replaceAll(uuid, '0')
    .replaceAll(longToken, (all, words: string, id: string) =>
      isRandomMix(id) ? `${words}0` : all,
    )
    .replaceAll(podSuffix, '-0')
    .replaceAll(/[a-z\d]+/gi, (word) => (generatedWords.some((one) => one.test(word)) ? '0' : word))
    .replaceAll(/\d+(?:[-_]\d+)*/g, '0');
}

/**
 * Pairs each lost channel with a new one of a like name. A new channel stands for only one.
 * @param added the oldest first, so that a pair lasts while other channels come and go
 */
export function successorsOf(
  lost: readonly string[],
  added: readonly string[],
): readonly { readonly name: string; readonly by: string }[] {
  const free = Map.groupBy(added, shapeOf);
  return lost.flatMap((name) => {
    const successor = free.get(shapeOf(name))?.shift();
    return successor === undefined ? [] : { name, by: successor };
  });
}
