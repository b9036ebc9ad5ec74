import { expect, test } from 'vitest';
import { maskSecrets } from './masking.ts';

test.for([
  'connecting to postgres://app:§@db:5432/shop',
  'redis://:§@cache',
  'DSN=app:§@tcp(db:3306)/shop',
  'jdbc:oracle:thin:app/§@db:1521/X',
  'jdbc:postgresql://db/shop?user=app&password=§&ssl=false',
  'Server=db;Pwd=§;Database=shop',
  'PGPASSWORD=§ psql',
  'DB_PASS=§ node app.js',
  "host=db password='§' user=app",
  '{"user":"app","client_secret": "§"}',
  String.raw`{"body":"{\"password\":\"§\"}"}`,
  "{ apiKey: '§' }",
  'Authorization: Bearer §',
  'Authorization: Basic §',
  "CREATE USER app IDENTIFIED BY '§'",
  "ALTER ROLE app PASSWORD '§'",
  'mysql -u app -p§ shop',
  'redis-cli -p 6379 -a § smembers paid',
  'curl -u app:§ localhost',
  'java -jar app.jar --db-password § --verbose',
])('maskSecrets() replaces the secret (§) in %s with ***', (text) => {
  expect(maskSecrets(text.replace('§', 'hunter2'))).toBe(text.replace('§', '***'));
});

test.for([
  'http://localhost:8080/users/ann@example.com',
  'psql -p5432 shop',
  'password authentication failed for user "app"',
  'PASS: 3 of 3',
  'INSERT INTO payments VALUES (1)',
])('maskSecrets() does not change %s, which contains no secret', (text) => {
  expect(maskSecrets(text)).toBe(text);
});

test('maskSecrets() replaces a known password wherever it is a whole word, but not inside a longer word', () => {
  expect(maskSecrets('login with a.b+c1 failed', ['a.b+c1', ''])).toBe('login with *** failed');
  expect(maskSecrets('postgresql says postgres', ['postgres'])).toBe('postgresql says ***');
});

test('maskSecrets() handles lines of 20,000 repeated patterns without catastrophic backtracking', () => {
  const began = process.threadCpuUsage();
  for (const unit of ['a', '://a:', 'password="', ' a:', 'mysql ', ' --a']) maskSecrets(unit.repeat(20_000));
  expect(process.threadCpuUsage(began).user / 1000).toBeLessThan(5000);
});

test('a JSON field that is named exactly "password" is masked', () => {
  expect(maskSecrets('{"password":"hunter22","a":"b"}')).toBe('{"password":"***","a":"b"}');
});
