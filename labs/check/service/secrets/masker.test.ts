import { generateKeyPairSync } from 'node:crypto';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { labelOf } from '../protocols/text.ts';
import { named } from './classify.ts';
import { masked } from './data.ts';
import { Masker } from './masker.ts';
import { leakIn, ORDINARY_ENVIRONMENT, SPELLINGS, secrets } from './test/surroundings.ts';

const maskerWith = (variables: Readonly<Record<string, string>>, isAmbient = false): Masker =>
  new Masker(Object.entries(variables).map(([name, text]) => ({ text, place: named(name), isAmbient })));

test('no eight characters of a secret remain, however the service escapes and cuts it', () => {
  fc.assert(
    fc.property(secrets(), fc.boolean(), fc.nat(12), fc.nat(40), (secret, isAmbient, start, length) => {
      const masker = maskerWith({ PARTNER: secret }, isAmbient);
      for (const spell of Object.values(SPELLINGS)) {
        expect(masker.known(`using ${spell(secret)} now`)).toMatch(/^using .?\*\*\*.? now$/);
        expect(leakIn(masker.text(`using ${spell(secret).slice(start, start + length)}…`), secret)).toBeUndefined();
      }
    }),
  );
});

test('a label is masked before it is cut', () => {
  const masker = maskerWith({ PARTNER: 'Xk3j9aQ2pL7vB4nM' });
  for (let length = 100; length < 130; length++)
    expect(labelOf(`${'.'.repeat(length)}Xk3j9aQ2pL7vB4nM and more`, (text) => masker.text(text))).not.toContain('X');
});

test('each line of a PEM key is masked on its own', () => {
  const pem = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'pkcs8', format: 'pem' });
  const masker = maskerWith({ SIGNER: String(pem) });
  for (const line of String(pem).trim().split('\n')) expect(masker.text(line)).toBe('***');
});

test.each([
  ['DB_PASSWORD', 'postgres', 'postgresql says postgres', 'postgresql says ***'],
  ['DB_PASSWORD_READONLY', 'payments-reader', 'payments: using payments-rea…', 'payments: using ***…'],
  ['PARTNER_TOKEN', 'supersecretvalue', 'using persecretva…', 'using ***…'],
  ['PARTNER', 'SuperSecretValue', 'using SuperSecretV…', 'using ***…'],
  ['PARTNER', 'admin:opensesame', 'using admin:open…', 'using ***…'],
  ['PARTNER', 'ABCD-1234-EFGH-5678', 'using …1234-EFGH-5678', 'using …***'],
  ['PARTNER', 'https://api.example/v1?key=opensesame', 'using opensesame', 'using ***'],
  ['PARTNER', '482913', 'using 482913', 'using ***'],
  ['PARTNER', 'hunter2', 'login with hunter2 failed', 'login with *** failed'],
  ['PARTNER', 'a"b!c9', '{"login":"a\\"b!c9"}', '{"login":"***"}'],
  ['PARTNER', 'correct horse battery staple', 'a battery, and horse batte…', 'a battery, and***…'],
  ['PARTNER', 'sk_live_Xk3j9aQ2pL7vB4nM', 'using sk_live_Xk3…', 'using ***…'],
  ['CACHE', 'redis://:p%40ss%2Fword1@cache:6379', 'cache:6379 rejects p@ss/word1', 'cache:6379 rejects ***'],
  ['HOOK', 'https://hooks.example/in/Xk3j9aQ2pL', 'POST /in/Xk3j9aQ2pL', 'POST /in/***'],
  ['OPTIONS', '-Xmx1g -Dpartner=Xk3j9aQ2pL', 'partner is Xk3j9aQ2pL', 'partner is ***'],
  ['OPTIONS', '{"region":"frankfurt","partner":"Xk3j9aQ2pL"}', 'frankfurt, Xk3j9aQ2pL', 'frankfurt, ***'],
])('with %s=%s, "%s" becomes "%s"', (name, value, text, expected) => {
  expect(maskerWith({ [name]: value }).text(text)).toBe(expected);
});

test.each([true, false])(
  'ordinary values leave the words, names and paths of a report alone (exported: %s)',
  (isAmbient) => {
    const masker = maskerWith(ORDINARY_ENVIRONMENT, isAmbient);
    for (const text of [
      "INSERT INTO payments_ledger (id, customer_id) VALUES ('order-1432', 16588214)",
      'SELECT amount FROM payments_ledger WHERE customer_id = 17',
      'The message is committed, although the connection is refused. It was duplicated after its write.',
      'payments-consumer lost order-3 in topic notifications, and accounting.payments shows it twice',
      'at org.hibernate.dialect.Dialect.convert(/opt/libs/kafka-clients-3.7.0.jar, application.properties)',
      'File "/home/jkowalczyk/src/payments/consumer.py", line 12, in /tmp/tmp.Xk3j9aQ2pL/payments',
      'jdbc:postgresql://localhost:5432/payments?currentSchema=accounting&reWriteBatchedInserts=true',
      'java -Xmx512m -XX:+UseG1GC -cp target/classes:lib/postgresql-42.7.3.jar Main; node payments.js',
      'POST /oauth2/token took 3600 ms for 00000000-0000-0000-0000-000000000017',
    ])
      expect(masker.text(text)).toBe(text);
  },
);

test('a password leaves message ids and the names of tables readable', () => {
  const masker = maskerWith({ A_PASSWORD: 'order', B_PASSWORD: 'payments', C_PASSWORD: 'x7!order-12' });
  const vocabulary = { idsIn: () => ['order-12'], names: () => ['payments'] };
  expect(masker.text('order-12 is in payments, using order', vocabulary)).toBe('order-12 is in payments, using ***');
  expect(masker.text('x7!order-12', vocabulary)).toBe('***order-12');
});

test('the name of an effect changes only if it has a random secret, and different names stay different', () => {
  const masker = maskerWith({ DB_PASSWORD: 'payments', TOKEN: 'orders-total', A: 'Xk3j9aQ2pL', B: 'Zq8w7Rt5Yu' });
  const effects = ['payments.amount', 'orders-total', 'POST /in/Xk3j9aQ2pL', 'POST /in/Zq8w7Rt5Yu'];
  expect(masked({ effects }, { text: (text) => masker.text(text), name: (name) => masker.name(name) })).toEqual({
    effects: ['payments.amount', 'orders-total', 'POST /in/***', 'POST /in/***~2'],
  });
});

test.for([
  ['consumer', 'new-group: It needs a consumer group whose handler calls a dependency.'],
  ['group', 'new-group: It needs a consumer group whose handler calls a dependency.'],
  ['consumer group', 'It needs a consumer group whose handler calls a dependency.'],
  ['queue', 'app consumes the queues a, b. Choose the one to publish to with --queue.'],
  ['service', 'The service tried to replace or delete a/1 in DB'],
  ['login', 'To read it, mqlab needs a login: --reader DB=http://USER:PASSWORD@HOST:PORT.'],
] as const)("the password %j stays in mqlab's own words, and is masked in what they quote", ([password, sentence]) => {
  const masker = maskerWith({ DB_PASSWORD: password });
  const quote = (secret: string): string => `${sentence} "${secret}" was rejected: using ${secret} for app:${secret}`;
  expect(masker.prose(quote(password))).toBe(quote('***'));
  expect(masker.text(sentence)).toContain('***');
});

test.for(['analyticspass', 'analyticsuser', 'Analytics#7xQ'])(
  'the password %s does not hide its service',
  (password) => {
    const masker = maskerWith({ DB_PASSWORD: password });
    masker.spare(['analytics-service', password, password.toUpperCase()]);
    expect(masker.text(`analytics-service uses ${password} or ${password.slice(2)}`)).toBe(
      'analytics-service uses *** or ***',
    );
  },
);
