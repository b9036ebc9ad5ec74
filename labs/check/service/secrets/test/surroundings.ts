/** Generated secrets, and the ordinary values that surround them in a real environment. */
import fc from 'fast-check';

const LOWER = 'abcdefghijklmnopqrstuvwxyz';
const ALPHANUMERIC = `${LOWER}${LOWER.toUpperCase()}0123456789`;
export const ALPHABETS: readonly string[] = [
  ALPHANUMERIC,
  '0123456789abcdef',
  '0123456789',
  LOWER,
  `${LOWER.toUpperCase()}234567`,
  `${ALPHANUMERIC}+/`,
  `${ALPHANUMERIC}-_`,
  `${ALPHANUMERIC}!"#$%&'()*+,-./:;<=>?@[\\]^_\`{|}~`,
  `${ALPHANUMERIC}""''\\\\%%  <&`,
  `${ALPHANUMERIC}äöüßéñ密码钥🔑`,
];

/** Uniformly random, as a password generator's are. Shrinking would only turn it into a word. */
export function secrets(alphabets: readonly string[] = ALPHABETS): fc.Arbitrary<string> {
  const of = (alphabet: string): fc.Arbitrary<string> =>
    fc.string({ unit: fc.constantFrom(...alphabet), minLength: 24, maxLength: 64, size: 'max' });
  return fc.noShrink(fc.noBias(fc.constantFrom(...alphabets).chain(of))).map((secret) => secret.trim());
}

/** What services do to a value before they log it. Each uses the platform's own function where there is one. */
export const SPELLINGS: Readonly<Record<string, (text: string) => string>> = {
  plain: (text) => text,
  json: (text) => JSON.stringify(text).slice(1, -1),
  nestedJson: (text) => JSON.stringify(JSON.stringify(text)).slice(3, -3),
  asciiJson: (text) =>
    JSON.stringify(text)
      .slice(1, -1)
      .replace(/[^ -~]/g, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`),
  url: (text) => encodeURIComponent(text),
  form: (text) => new URLSearchParams({ a: text }).toString().slice(2),
  repr: (text) => text.replace(/['\\]/g, '\\$&'),
  sql: (text) => text.replaceAll("'", "''"),
  shell: (text) => text.replaceAll("'", "'\\''"),
  html: (text) =>
    text.replace(/[&<>"']/g, (each) => `&${{ '&': 'amp', '<': 'lt', '>': 'gt', '"': 'quot' }[each] ?? '#39'};`),
  base64: (text) => Buffer.from(text).toString('base64').replace(/=+$/, ''),
  basicAuth: (text) => Buffer.from(`user:${text}`).toString('base64').slice(7, -3),
  hex: (text) => Buffer.from(text).toString('hex').toUpperCase(),
};

/** Eight consecutive characters of the secret that occur in the output, in any spelling. */
export function leakIn(output: string, secret: string): string | undefined {
  for (const spell of Object.values(SPELLINGS)) {
    const text = spell(secret);
    for (let at = 0; at + 8 <= text.length; at++)
      if (output.includes(text.slice(at, at + 8))) return text.slice(at, at + 8);
  }
  return undefined;
}

/** A developer's shell, a GitHub Actions runner, a Kubernetes pod and a Spring service, all about payments. */
export const ORDINARY_ENVIRONMENT: Readonly<Record<string, string>> = {
  HOME: '/home/jkowalczyk',
  USER: 'jkowalczyk',
  PWD: '/tmp/tmp.Xk3j9aQ2pL/payments',
  OLDPWD: '/home/jkowalczyk/src/payments',
  PATH: '/opt/hostedtoolcache/node/20.11.1/x64/bin:/home/jkowalczyk/.cargo/bin:/usr/local/bin:/usr/bin',
  LANG: 'en_US.UTF-8',
  TERM: 'xterm-256color',
  LS_COLORS: 'rs=0:di=01;34:ln=01;36:mh=00:pi=40;33:*.tar=01;31:*.tgz=01;31:*.json=00;90:*.properties=00;90:',
  PS1: String.raw`\[\e]0;\u@\h: \w\a\]\u@\h:\w\$ `,
  LESSOPEN: '| /usr/bin/lesspipe %s',
  SSH_AUTH_SOCK: '/tmp/ssh-XXXXXXk9Tq2b/agent.2211',
  SSH_CONNECTION: '10.0.2.2 52814 10.0.2.15 22',
  DBUS_SESSION_BUS_ADDRESS: 'unix:path=/run/user/1000/bus',
  HOSTNAME: 'payments-consumer-7d9f8b6c5-xk2lp',
  CI: 'true',
  GITHUB_ACTION: '__run_2',
  GITHUB_ENV: '/home/runner/work/_temp/_runner_file_commands/set_env_5b8f1c2e-9d47-4a3b-8e61-0c7f2d9a4b13',
  GITHUB_HEAD_REF: 'feature/PAY-1432-retry-duplicated-payments',
  GITHUB_REF: 'refs/pull/1432/merge',
  GITHUB_REPOSITORY: 'acme/payments',
  GITHUB_RUN_ID: '16588214930',
  GITHUB_SHA: 'ffac537e6cbbf934b08745a378932722df287a53',
  GITHUB_WORKFLOW: 'Check the payments consumer',
  GITHUB_WORKFLOW_REF: 'acme/payments/.github/workflows/check.yml@refs/heads/main',
  RUNNER_NAME: 'GitHub Actions 1000004271',
  CI_COMMIT_MESSAGE:
    "Don't lose orders when the connection is refused\n\nINSERT INTO payments_ledger was duplicated (see 9f86d081), so the message is now committed after its write.",
  CI_COMMIT_AUTHOR: 'Jan Kowalczyk <jan@acme.example>',
  npm_lifecycle_script: 'mqlab check --topic orders -- node payments.js',
  npm_config_user_agent: 'npm/10.2.4 node/v20.11.1 linux x64 workspaces/false',
  CLASSPATH: 'target/classes:target/dependency/*:/opt/libs/kafka-clients-3.7.0.jar:lib/postgresql-42.7.3.jar',
  JAVA_OPTS: '-Xmx512m -XX:+UseG1GC -Dspring.application.name=payments -Dfile.encoding=UTF-8',
  SPRING_DATASOURCE_URL:
    'jdbc:postgresql://localhost:5432/payments?currentSchema=accounting&reWriteBatchedInserts=true',
  SPRING_JPA_DATABASE_PLATFORM: 'org.hibernate.dialect.PostgreSQLDialect',
  LOGGING_PATTERN_CONSOLE: '%d{HH:mm:ss.SSS} [%thread] %-5level %logger{36} - %msg%n',
  REPORT_QUERY: 'SELECT sum(amount) FROM payments_ledger WHERE customer_id = ?',
  ACCESS_TOKEN_TTL: '3600',
  TOKEN_URL: 'https://login.acme.example/oauth2/token',
  DB_PASSWORD_FILE: '/run/secrets/payments',
  KAFKA_TOPIC: 'notifications',
  KAFKA_GROUP: 'payments-consumer',
};
