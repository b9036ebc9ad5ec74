/** Tells a user how to get a program, with the package manager that the machine has. */
import { findProgram } from './start.ts';

const MANAGERS = {
  'apt-get': 'apt-get install',
  dnf: 'dnf install',
  brew: 'brew install',
  winget: 'winget install',
  choco: 'choco install',
} as const;
type Manager = keyof typeof MANAGERS;

const PACKAGES = {
  jdk: {
    site: 'https://adoptium.net',
    'apt-get': 'default-jdk-headless',
    dnf: 'java-21-openjdk-devel',
    brew: '--cask temurin',
    winget: 'EclipseAdoptium.Temurin.21.JDK',
    choco: 'temurin',
  },
  maven: {
    site: 'https://maven.apache.org/install.html',
    'apt-get': 'maven',
    dnf: 'maven',
    brew: 'maven',
    choco: 'maven',
  },
  python: {
    site: 'https://www.python.org/downloads',
    'apt-get': 'python3-venv',
    dnf: 'python3',
    brew: 'python',
    winget: 'Python.Python.3.13',
    choco: 'python',
  },
  postgresql: {
    site: 'https://www.postgresql.org/download',
    'apt-get': 'postgresql',
    dnf: 'postgresql-server',
    brew: 'postgresql@17',
    winget: 'PostgreSQL.PostgreSQL.17',
  },
  rabbitmq: {
    site: 'https://www.rabbitmq.com/docs/download',
    'apt-get': 'rabbitmq-server',
    dnf: 'rabbitmq-server',
    brew: 'rabbitmq',
    choco: 'rabbitmq',
  },
  redis: { site: 'https://redis.io/downloads', 'apt-get': 'redis-server', brew: 'redis' },
  nats: { site: 'https://nats.io/download', 'apt-get': 'nats-server', brew: 'nats-server' },
} as const satisfies Record<string, { site: string } & Partial<Record<Manager, string>>>;

type Software = keyof typeof PACKAGES;

/** A command, or else the URL of the makers' instructions. It fits into a sentence of any language, in parentheses. */
export function howToInstall(software: Software, has = (program: string): boolean => !!findProgram(program)): string {
  const names: { readonly site: string } & Partial<Record<Manager, string>> = PACKAGES[software];
  const manager = (Object.keys(MANAGERS) as Manager[]).find((each) => each in names && has(each));
  return manager === undefined ? names.site : `${MANAGERS[manager]} ${names[manager]}`;
}
