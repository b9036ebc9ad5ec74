/**
 * The one loop of `crc32c.ts` that JavaScript cannot say, since it works on 16 bytes at a time: a WebAssembly module, put together here so that nothing has to be built.
 *
 *     run(from, to, target):  do { memory[target] ^= memory[from − lag], for each lag;  target += 16;  from += 16 } while (from < to)
 */
export const LANE_BYTES = 16;

export interface XorLoop {
  /** Zeros at first. */
  readonly memory: Uint8Array;
  /** Positions in `memory`; `from` is at least the largest lag. */
  readonly run: (from: number, to: number, target: number) => void;
}

/** What is used of it here; the types of Node have none. */
declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object) => { exports: { memory: { buffer: ArrayBuffer }; run: XorLoop['run'] } };
};

/** `lags` in bytes. null where the engine has no WebAssembly, no SIMD, no address space for it, or a page's policy forbids it. */
export function xorLoop(lags: readonly number[], memoryBytes: number): XorLoop | null {
  const bytes = Uint8Array.from(moduleOf(instructionsOf(lags), memoryBytes));
  try {
    const { memory, run } = new WebAssembly.Instance(new WebAssembly.Module(bytes)).exports;
    return { memory: new Uint8Array(memory.buffer), run };
  } catch {
    return null;
  }
}

type Code = readonly number[];

// Instructions of WebAssembly's binary format, by their names there.
const LOOP = [0x03, 0x40];
const END = [0x0b];
const BR_IF_LOOP = [0x0d, 0];
const I32_LT_U = [0x49];
const I32_ADD = [0x6a];
const I32_SUB = [0x6b];
const V128_STORE = [0xfd, 0x0b, 0, 0];
const V128_XOR = [0xfd, 0x51];
const localGet = (index: number): Code => [0x20, index];
const localSet = (index: number): Code => [0x21, index];
const i32Const = (value: number): Code => [0x41, ...leb128(value)];
const v128Load = (offset: number): Code => [0xfd, 0x00, 0, ...leb128(offset)];

function instructionsOf(lags: readonly number[]): Code {
  const [from, to, target] = [0, 1, 2];
  const lagMax = Math.max(...lags);
  const change = (local: number, operation: Code, by: number): Code[] => [
    localGet(local),
    i32Const(by),
    operation,
    localSet(local),
  ];
  return [
    // A load's offset cannot be negative: positions count from the largest lag.
    change(from, I32_SUB, lagMax),
    change(to, I32_SUB, lagMax),
    [LOOP],
    [localGet(target), localGet(target), v128Load(0)],
    lags.flatMap((lag) => [localGet(from), v128Load(lagMax - lag), V128_XOR]),
    [V128_STORE],
    change(target, I32_ADD, LANE_BYTES),
    change(from, I32_ADD, LANE_BYTES),
    [localGet(from), localGet(to), I32_LT_U, BR_IF_LOOP],
    [END, END],
  ].flat(2);
}

const MAGIC_AND_VERSION = [0x00, 0x61, 0x73, 0x6d, 1, 0, 0, 0];
const SECTION = { type: 1, function: 3, memory: 5, export: 7, code: 10 } as const;
const KIND = { function: 0, memory: 2 } as const;
const THREE_I32_TO_NOTHING = [0x60, 3, 0x7f, 0x7f, 0x7f, 0];
const NO_MAXIMUM = 0;
const NO_LOCALS = 0;
const PAGE_BYTES = 65_536;

/** One function and one memory, both exported. */
function moduleOf(instructions: Code, memoryBytes: number): Code {
  const sized = (code: Code): Code => [...leb128(code.length), ...code];
  const section = (id: number, ...entries: Code[]): Code => [id, ...sized([entries.length, ...entries.flat()])];
  const exported = (name: string, kind: number): Code => [...sized([...Buffer.from(name)]), kind, 0];
  return [
    MAGIC_AND_VERSION,
    section(SECTION.type, THREE_I32_TO_NOTHING),
    section(SECTION.function, [0]),
    section(SECTION.memory, [NO_MAXIMUM, ...leb128(Math.ceil(memoryBytes / PAGE_BYTES))]),
    section(SECTION.export, exported('run', KIND.function), exported('memory', KIND.memory)),
    section(SECTION.code, sized([NO_LOCALS, ...instructions])),
  ].flat();
}

/** Of a number that is not negative, in a form that is right as signed and as unsigned. */
function leb128(value: number): Code {
  return value < 0x40 ? [value] : [(value & 0x7f) | 0x80, ...leb128(value >> 7)];
}
