/**
 * One sendfile call from the page cache to a non-blocking socket, on Linux only. The send queue handles a full socket.
 */
import { EAGAIN, EINTR, errnoName, posix } from './posix.ts';

type SendfileResult =
  | { readonly kind: 'sent'; readonly bytes: number }
  /** The socket buffer is full. */
  | { readonly kind: 'full' }
  /** The file system does not support sendfile, so the caller must copy. */
  | { readonly kind: 'unsupported' }
  | { readonly kind: 'failed'; readonly code: string };

export type SendfileCall = (socketFd: number, fileFd: number, position: number, length: number) => SendfileResult;

const FULL: SendfileResult = { kind: 'full' };
const UNSUPPORTED: SendfileResult = { kind: 'unsupported' };

export function sendfileCall(): SendfileCall | null {
  const call = posix()?.sendfile ?? null;
  if (call === null) return null;
  return (socketFd, fileFd, position, length) => {
    for (;;) {
      const result = call(socketFd, fileFd, position, length);
      if (result > 0) return { kind: 'sent', bytes: result };
      // The file ended inside the slice, so it was truncated in violation of the FileSlice contract.
      if (result === 0) return { kind: 'failed', code: 'EIO' };
      if (result === -EAGAIN) return FULL;
      if (result === -EINTR) continue;
      const code = errnoName(-result);
      return code === 'EINVAL' || code === 'ENOSYS' || code === 'EOPNOTSUPP' ? UNSUPPORTED : { kind: 'failed', code };
    }
  };
}
