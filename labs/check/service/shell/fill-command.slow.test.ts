// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These are shell commands.
import { execFileSync } from 'node:child_process';
import { DatabaseSync } from 'node:sqlite';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { type FilledCommand, fillCommand } from './fill-command.ts';

const IDS = [
  'INV#1001',
  '#1',
  'a  b',
  "O'Brien",
  '订单 1',
  '*',
  '"$(echo ran)`echo ran`\'; echo ran \\',
  '{port} $& ${HOME}',
];
const run = ({ command, env }: FilledCommand): string =>
  execFileSync('/bin/sh', ['-c', command], { env: { ...process.env, ...env }, encoding: 'utf8' });

test.each([
  ['printf %s {id}', '@'],
  ["printf %s '{id}' {uuid}", '@@'],
  ['printf %s "a{id}b" {port}', 'a@b80'],
  [`printf %s "values ('{id}')"`, "values ('@')"],
  [`printf %s '{"id":"{id}"}'`, '{"id":"@"}'],
  ['printf %s "{\\"id\\":\\"{id}\\"}" \\\'{id}', '{"id":"@"}\'@'],
  [`printf %s "$(printf %s {id} '{id}' "{id}"){id}"`, '@@@@'],
  ['printf %s "`printf %s {id} \'{id}\' \\"{id}\\"`"', '@@@'],
  [`printf %s "$(case a in a) (printf %s '{id}');; esac) '{id}'"`, "@ '@'"],
  ["# it's {id}\nprintf %s a#'{id}' $((1<<2))\nprintf %s \"${NONE:-it's}\" {id}", "a#@4it's@"],
  [`cat <<A; cat <<-'B'\n'{id}' "{id}"\nA\n\t$x '{id}\n\tB\nprintf %s {id}`, `'@' "@"\n$x '@\n@`],
  ['id={id}; printf %s "${id}"', '@'],
  [`sh -c 'printf %s {id} "{id}"'`, '@@'],
  [`X=1 env /bin/sh -o errexit -uc "printf %s $NONE '{id}'"`, '@'],
  [`sh -c 'printf %s "$1"' sh {id}`, '@'],
  [`if true; then eval printf %s {id} "'{id}'"; fi`, '@@'],
  [`sh -c "eval 'printf %s \\"{id}\\"'"`, '@'],
])('each id arrives as exact text in %j', (template, output) => {
  for (const id of IDS) expect(run(fillCommand(template, { port: '80' }, id))).toBe(output.split('@').join(id));
});

test('a random id arrives as exact text under random nesting', () => {
  const single = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;
  const double = (text: string): string => `"${text.replace(/[$`"\\]/g, '\\$&')}"`;
  const wrapper = fc.constantFrom<(command: string) => string>(
    (command) => `sh -c ${single(command)}`,
    (command) => `eval ${double(command)}`,
    (command) => `printf %s "$(${command})"`,
    (command) => `x=\`${command.replace(/[$`\\]/g, '\\$&')}\`; printf %s "$x"`,
  );
  const ids = fc.string({ unit: fc.constantFrom(...'a \n\t\'"`$\\(){}#*~!') });
  fc.assert(
    fc.property(fc.array(wrapper, { maxLength: 4 }), ids, (wrappers, id) => {
      const template = wrappers.reduce((command, wrap) => wrap(command), `printf %s. {id} '{id}' "{id}"`);
      expect(run(fillCommand(template, {}, id))).toBe(`${id}.`.repeat(3));
    }),
  );
});

test.each([
  'echo "echo {id}" | sh',
  'sh <<END\necho {id}\nEND',
  'x={id}; eval "echo $x"',
  'sh -c "echo $(echo {id})"',
  `sh -c 'eval "echo $1"' sh {id}`,
  "docker exec db sh -c 'echo {id}'",
  '$(which sh) -c "echo {id}"',
  'ssh db echo {id}',
  "trap 'echo {id}' EXIT",
  'echo $(({id}))',
  'echo ${x:-{id}}',
  'echo \\{id}',
  "cat <<'END'\n{id}\nEND",
  `node -e "console.log('{id}')"`,
])('an id that could run as code is rejected in %j, and a plain one is accepted', (template) => {
  expect(() => fillCommand(template, {}, "a'\nb")).toThrow(`The id "a'\\nb" cannot be passed`);
  expect(fillCommand(template, {}, 'INV#1001').command).toBe(template.replace('{id}', 'INV#1001'));
});

test.each(['sh send.sh {id}', '. ./env; ./send {id}', 'curl localhost:80/sh -d {id}', 'node send.js -c {id}'])(
  'any id is accepted as an argument in %j',
  (template) => expect(Object.values(fillCommand(template, {}, "O'Brien").env)).toEqual(["O'Brien"]),
);

test.each([
  `psql() { printf %s "$2"; }; psql -c "select '{id}' as id"`,
  `psql() { cat; }; psql <<END\n-- it's\nselect '{id}' as id\nEND`,
  `psql() { cat; }; printf %s "select '{id}' as id" | psql`,
])('the database gets the exact id from %j', (template) => {
  using database = new DatabaseSync(':memory:');
  for (const id of IDS) expect(database.prepare(run(fillCommand(template, {}, id))).get()!.id).toBe(id);
});

test.each([
  [`mysql -e "select '{id}'"`, "''\\\\"],
  [`psql -c "select E'{id}'"`, "''\\\\"],
  ["psql -v id='{id}' -f setup.sql", "'\\"],
])('a quote and a backslash in %j become %j', (template, value) => {
  expect(Object.values(fillCommand(template, {}, "'\\").env)).toEqual([value]);
});

test('an address arrives as one word, and is not rejected where an id would be', () => {
  const DB = 'postgres://app:pa$$@localhost/shop?a=1&b=2 3';
  expect(run(fillCommand('printf %s. {DB} "{DB}" {id}', { DB }))).toBe(`${DB}.${DB}.{id}.`);
  expect(run(fillCommand(`env -i /bin/sh -c "printf %s '{DB}'"`, { DB }))).toBe(DB);
});
