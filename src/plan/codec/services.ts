import { type Codec, listOf, text } from './codec.ts';

/** `203.0.113.0/24` or `2001:db8::/32`. */
export const sourceRange = text({
  expected: 'an address range such as 203.0.113.0/24 (one address: /32)',
  test: (value) => {
    const [, address = '', bits] = /^([\da-f:.]+)\/(0|[1-9]\d{0,2})$/i.exec(value) ?? [];
    if (address.includes(':')) return URL.canParse(`http://[${address}]`) && Number(bits) <= 128;
    // The URL parser also takes short and octal forms, which it then writes differently.
    const isIpv4 = /^[\d.]+$/.test(address) && URL.parse(`http://${address}`)?.host === address;
    return isIpv4 && Number(bits) <= 32;
  },
});

/** The key is a Kubernetes qualified name; the value may be empty. */
const annotation =
  /^([a-z\d]([a-z\d.-]{0,251}[a-z\d])?\/)?[a-z\d]([\w.-]{0,61}[a-z\d])?=[^\r\n]*$/i;

/** One `KEY=VALUE` for each flag or line. Commas do not separate, because values contain them. */
export function annotations(): Codec<readonly string[]> {
  const item = text({ expected: 'KEY=VALUE', test: (value) => annotation.test(value) });
  const list = listOf(item);
  return {
    ...list,
    fromText: (value) =>
      list.fromYaml(
        value
          .split('\n')
          .map((line) => line.trim())
          .filter((line) => line !== ''),
      ),
  };
}
