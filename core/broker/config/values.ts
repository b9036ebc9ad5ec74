import { brokerConfigDefinition } from '../../config/broker-config-lookup.ts';
import { type ConfigValue, parseConfig } from '../../config/config-definition.ts';

/** Broker settings that are parsed but not yet validated against each other. `BrokerConfig` is the validated form. */
export class ConfigValues {
  /** The configured settings as text. */
  readonly given: ReadonlyMap<string, string>;
  /** Parsed once, as some are read for every request. */
  private readonly values = new Map<string, ConfigValue | null>();

  constructor(given: ReadonlyMap<string, string>) {
    this.given = given;
  }

  get nodeId(): number {
    return this.number('node.id');
  }

  get isBroker(): boolean {
    return this.list('process.roles').includes('broker');
  }

  get isController(): boolean {
    return this.list('process.roles').includes('controller');
  }

  get logDirs(): readonly string[] {
    const logDirs = this.list('log.dirs');
    return logDirs.length > 0 ? logDirs : this.list('log.dir');
  }

  /** The directory that holds the metadata log. */
  get metadataLogDir(): string {
    return this.text('metadata.log.dir') ?? this.logDirs[0]!;
  }

  /** The value as text, or null if it is not set and has no default. */
  text(name: string): string | null {
    const definition = brokerConfigDefinition(name);
    if (definition === undefined) throw new Error(`unknown setting ${name}`);
    return this.given.get(name)?.trim() ?? definition.defaultValue;
  }

  number(name: string): number {
    return this.value(name) as number;
  }

  boolean(name: string): boolean {
    return this.value(name) as boolean;
  }

  list(name: string): readonly string[] {
    return (this.value(name) as readonly string[] | null) ?? [];
  }

  private value(name: string): ConfigValue | null {
    let value = this.values.get(name);
    if (value === undefined) this.values.set(name, (value = this.parsed(name)));
    return value;
  }

  private parsed(name: string): ConfigValue | null {
    const text = this.text(name);
    if (text === null) return null;
    const parsed = parseConfig(brokerConfigDefinition(name)!, text);
    if (!parsed.ok) throw new Error(parsed.message);
    return parsed.value;
  }
}
