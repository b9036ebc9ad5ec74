import { xmlUnescaped } from '../../protocols/http-readings.ts';

/** The text of each element with this name. S3's documents have no attributes or nesting in the elements read here. */
export function textsIn(xml: Buffer | string, name: string): string[] {
  return [...String(xml).matchAll(new RegExp(`<${name}>([^<]*)</${name}>`, 'g'))].map(([, text]) =>
    xmlUnescaped(text!),
  );
}
