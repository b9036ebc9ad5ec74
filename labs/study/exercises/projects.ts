/** The files of an exercise in each programming language. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { type Exercise, exerciseFile, isOnRabbitmq, type Language } from './catalog.ts';

interface Project {
  /** The file with the bug. */
  readonly service: string;
  /** The file with the helpers. */
  readonly support: string;
  /** What an exercise on Kafka adds: a whole file, or helpers that follow the imports of `support`. */
  readonly kafka: { readonly file: string } | { readonly helpers: string; readonly gap: string };
  /** The file that lists the dependencies. */
  readonly manifest: string;
  manifestText(exercise: Exercise): string;
  /** What a check creates in the directory. */
  readonly generated: readonly string[];
}

const SPRING_BOOT = '4.1.2';

export const PROJECTS: Readonly<Record<Language, Project>> = {
  java: {
    service: 'src/main/java/shop/Application.java',
    support: 'src/main/java/shop/Support.java',
    kafka: { file: 'src/main/resources/application.properties' },
    manifest: 'pom.xml',
    manifestText: (exercise) =>
      pomOf([
        ...(isOnRabbitmq(exercise)
          ? ['com.rabbitmq:amqp-client:5.29.0', 'org.slf4j:slf4j-simple:1.7.36']
          : [`org.springframework.boot:spring-boot-starter-kafka:${SPRING_BOOT}`]),
        'tools.jackson.core:jackson-databind:3.1.7',
        // Jedis would bring an SLF4J that is too old for Spring Boot.
        ...(exercise.hasRedis ? ['redis.clients:jedis:5.2.0', 'org.slf4j:slf4j-api:2.0.17'] : []),
        ...(exercise.table !== undefined
          ? [`org.springframework.boot:spring-boot-starter-jdbc:${SPRING_BOOT}`, 'org.xerial:sqlite-jdbc:3.50.3.0']
          : []),
      ]),
    generated: ['target/'],
  },
  python: {
    service: 'service.py',
    support: 'support.py',
    kafka: { helpers: 'kafka.py', gap: '\n\n' },
    manifest: 'requirements.txt',
    manifestText: (exercise) =>
      (isOnRabbitmq(exercise) ? 'pika==1.5.2\n' : 'confluent-kafka==2.16.2\n') +
      (exercise.hasRedis ? 'redis==8.2.1\n' : ''),
    generated: ['.venv/', '__pycache__/'],
  },
  node: {
    service: 'service.js',
    support: 'support.js',
    kafka: { helpers: 'kafka.js', gap: '\n' },
    manifest: 'package.json',
    manifestText(exercise) {
      const client = isOnRabbitmq(exercise) ? { amqplib: '2.3.1' } : { kafkajs: '2.2.4' };
      // libsql is SQLite with prebuilt binaries on npm. Node.js 20 has no node:sqlite.
      const dependencies = {
        ...client,
        ...(exercise.table !== undefined && { libsql: '0.5.29' }),
        ...(exercise.hasRedis && { ioredis: '6.0.0' }),
      };
      return `${JSON.stringify({ private: true, type: 'module', dependencies }, null, 2)}\n`;
    },
    generated: ['node_modules/'],
  },
};

/** The program's files, by relative path. */
export function sourcesOf(exercise: Exercise, language: Language, side: 'starter' | 'solution'): Map<string, string> {
  const { service, support, kafka, manifest, manifestText } = PROJECTS[language];
  const read = (directory: string, path: string): [string, string] => [
    path,
    readFileSync(exerciseFile(`${directory}/${basename(path)}`), 'utf8'),
  ];
  const files = new Map([
    read(`${exercise.name}/${side}`, service),
    read('support', support),
    [manifest, manifestText(exercise)],
  ]);
  if (isOnRabbitmq(exercise)) return files;
  if ('file' in kafka) return files.set(...read('support', kafka.file));
  const [, helpers] = read('support', kafka.helpers);
  return files.set(
    support,
    files.get(support)!.replace(/(?:\r?\n){2}/, (blank) => `${kafka.gap}${helpers.trimEnd()}${blank}`),
  );
}

function pomOf(coordinates: readonly string[]): string {
  const dependencies = coordinates.map((each) => {
    const [group, artifact, version] = each.split(':');
    return `    <dependency>
      <groupId>${group}</groupId>
      <artifactId>${artifact}</artifactId>
      <version>${version}</version>
    </dependency>`;
  });
  return `<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>shop</groupId>
  <artifactId>exercise</artifactId>
  <version>1</version>
  <properties>
    <maven.compiler.source>17</maven.compiler.source>
    <maven.compiler.target>17</maven.compiler.target>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>
  <dependencies>
${dependencies.join('\n')}
  </dependencies>
</project>
`;
}
