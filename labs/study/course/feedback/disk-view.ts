/** Shows the files that a crash left, with the bytes on both sides of each file's last fsync. */
import type { FileImage } from '../sim/timeline.ts';
import type { CourseWords } from './words.ts';

const FILES_SHOWN = 10;
const CHARACTERS_SHOWN = 160;
const LINE_CHARACTERS = 64;

const byName = (a: FileImage, b: FileImage): number => a.name.localeCompare(b.name, 'en', { numeric: true });

export function diskLines(files: readonly FileImage[], words: CourseWords): string[] {
  if (files.length === 0) return [`  ${words.noFiles}`];
  const isAtRisk = (file: FileImage): boolean => file.flushedBytes < Math.max(file.writtenBytes, file.bytes.length);
  const sorted = files.toSorted((a, b) => Number(isAtRisk(a)) - Number(isAtRisk(b)) || byName(a, b));
  const lines = sorted.slice(-FILES_SHOWN).flatMap((file) => {
    const { name, bytes, flushedBytes, writtenBytes } = file;
    const heading = `  ${name}  ${isAtRisk(file) ? words.unflushedFile(bytes.length, writtenBytes, flushedBytes) : words.flushedFile(bytes.length)}`;
    if (!isAtRisk(file) && files.length > 2) return [heading];
    const flushed = escaped(bytes.subarray(Math.max(0, flushedBytes - LINE_CHARACTERS - 1), flushedBytes));
    const rest = escaped(bytes.subarray(flushedBytes));
    return [
      heading,
      ...rows(words.flushed, flushed.length > LINE_CHARACTERS ? `...${flushed.slice(3 - LINE_CHARACTERS)}` : flushed),
      ...rows(
        words.unflushed,
        rest.length > CHARACTERS_SHOWN
          ? `${rest.slice(0, CHARACTERS_SHOWN / 2)} ... ${rest.slice(-CHARACTERS_SHOWN / 2)}`
          : rest,
      ),
    ];
  });
  return files.length > FILES_SHOWN ? [`  ${words.moreFiles(files.length - FILES_SHOWN)}`, ...lines] : lines;
}

/** Only the sizes. The oldest files, which should be gone, come first. */
export function sizeLines(files: readonly FileImage[], words: CourseWords): string[] {
  const lines = files.toSorted(byName).map(({ name, bytes }) => `  ${name}  ${bytes.length.toLocaleString('en-US')}`);
  return lines.length > FILES_SHOWN
    ? [...lines.slice(0, FILES_SHOWN), `  ${words.moreFiles(lines.length - FILES_SHOWN)}`]
    : lines;
}

function rows(label: string, text: string): string[] {
  return (text.match(new RegExp(`.{1,${LINE_CHARACTERS}}`, 'g')) ?? []).map(
    (row, at) => `    ${at === 0 ? label : ' '.repeat(9)} | ${row}`,
  );
}

function escaped(bytes: Buffer): string {
  const named: Readonly<Record<string, string>> = { '\n': '\\n', '\0': '\\0', '\\': '\\\\' };
  return bytes
    .toString('latin1')
    .replace(/[^ -~]|\\/g, (each) => named[each] ?? `\\x${each.charCodeAt(0).toString(16).padStart(2, '0')}`);
}
