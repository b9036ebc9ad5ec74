/** A link carries a draft as base64url(zlib(JSON)). The checksum of zlib reveals a damaged one. */
import * as v from 'valibot';
import { DRAFT, type Draft } from '../protocol.ts';

/** Browsers accept more, but most messengers and mail programs do not. It also bounds what a link expands to. */
export const LINK_CHARACTERS_MAX = 16_000;

type Refusal = 'damaged' | 'oversized';

async function through(bytes: Uint8Array, stream: CompressionStream | DecompressionStream): Promise<Uint8Array> {
  return new Uint8Array(await new Response(new Blob([bytes.slice()]).stream().pipeThrough(stream)).arrayBuffer());
}

/** Undefined if it is too large for a link. */
export async function encodeDraft(draft: Draft): Promise<string | undefined> {
  if (!v.is(DRAFT, draft)) return undefined;
  const bytes = await through(new TextEncoder().encode(JSON.stringify(draft)), new CompressionStream('deflate'));
  const text = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
  const encoded = text.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  return encoded.length > LINK_CHARACTERS_MAX ? undefined : encoded;
}

export async function decodeDraft(encoded: string): Promise<Draft | Refusal> {
  if (encoded.length > LINK_CHARACTERS_MAX) return 'oversized';
  try {
    const bytes = Uint8Array.from(atob(encoded.replaceAll('-', '+').replaceAll('_', '/')), (each) =>
      each.charCodeAt(0),
    );
    const json = new TextDecoder().decode(await through(bytes, new DecompressionStream('deflate')));
    const { success, output, issues } = v.safeParse(DRAFT, JSON.parse(json));
    return success ? output : issues.some(({ type }) => type === 'max_length') ? 'oversized' : 'damaged';
  } catch {
    return 'damaged';
  }
}
