import { expect, test } from 'vitest';
import { serviceName } from './service-name.ts';

test.each([
  ['python -u app/ledger.py -m fast', 'ledger.py'],
  ['.venv/bin/python3.12 -u -m billing.worker', 'billing.worker'],
  ['uv run python -m billing', 'billing'],
  ['python -m uvicorn orders.api:app --port {port}', 'orders.api'],
  ['gunicorn -b localhost:8000 orders:create_app()', 'orders'],
  ['java -jar target/billing.jar', 'billing.jar'],
  ['java -cp lib/* -Xmx1g shop.Billing', 'shop.Billing'],
  ['npm run worker', 'npm run worker'],
  ['npm.cmd start', 'npm start'],
  ['C:\\nodejs\\node.exe C:\\shop\\billing.js', 'billing.js'],
  ['.venv\\Scripts\\python.exe -m billing', 'billing'],
  ['py -m billing', 'billing'],
  ['./billing -m fast -queue orders:paid', 'billing'],
])('the service of %s is named %s', (command, name) => {
  expect(serviceName(command, '.')).toBe(name);
  expect(serviceName(command.split(' '), '.')).toBe(name);
});
