import { expect, test } from 'vitest';
import { parseDependency } from './address.ts';

// The string, its addresses, and the string with the ports 1 and 2. `~` stands for 127.0.0.1.
test.for([
  ['localhost:6379', 'localhost:6379', '~:1'],
  ['[::1]:6379', '::1:6379', '~:1'],
  ['localhost:6379,localhost:6380', 'localhost:6379 localhost:6380', '~:1,~:2'],
  ['a:6379,b,password=p@ss,ssl=false', 'a:6379 b:6379', '~:1,~:2,password=p@ss,ssl=false'],
  ['redis://:p%40ss@cache/2', 'cache:6379', 'redis://:p%40ss@~:1/2'],
  ['postgres://app:p@ss@db/shop?sslmode=disable', 'db:5432', 'postgres://app:p@ss@~:1/shop?sslmode=disable'],
  ['postgres://app:p/s#s@db/shop', 'db:5432', 'postgres://app:p/s#s@~:1/shop'],
  ['postgresql://a:5433,b/shop', 'a:5433 b:5432', 'postgresql://~:1,~:2/shop'],
  ['postgresql+asyncpg://app@db/shop', 'db:5432', 'postgresql+asyncpg://app@~:1/shop'],
  ['jdbc:postgresql://db/shop?password=p@ss', 'db:5432', 'jdbc:postgresql://~:1/shop?password=p@ss'],
  ['r2dbc:pool:postgresql://db/shop', 'db:5432', 'r2dbc:pool:postgresql://~:1/shop'],
  ['jdbc:mysql:replication://a,b:3307/shop', 'a:3306 b:3307', 'jdbc:mysql:replication://~:1,~:2/shop'],
  ['app:p@ss@tcp(db:3307)/shop?parseTime=true', 'db:3307', 'app:p@ss@tcp(~:1)/shop?parseTime=true'],
  ['app@tcp(db)/shop', 'db:3306', 'app@tcp(~:1)/shop'],
  ['jdbc:oracle:thin:@localhost:1521/X', 'localhost:1521', 'jdbc:oracle:thin:@~:1/X'],
  ['jdbc:oracle:thin:app/p@ss@//db/X', 'db:1521', 'jdbc:oracle:thin:app/p@ss@//~:1/X'],
  ['jdbc:oracle:thin:@db:1522:SID', 'db:1522', 'jdbc:oracle:thin:@~:1:SID'],
  [
    'jdbc:oracle:thin:@(DESCRIPTION=(ADDRESS=(HOST=a)(PORT=1521))(ADDRESS=(HOST=b)(PORT=1522)))',
    'a:1521 b:1522',
    'jdbc:oracle:thin:@(DESCRIPTION=(ADDRESS=(HOST=~)(PORT=1))(ADDRESS=(HOST=~)(PORT=2)))',
  ],
  ['User Id=app;Password=p@ss;Data Source=db:1521/X', 'db:1521', 'User Id=app;Password=p@ss;Data Source=~:1/X'],
  ['jdbc:sqlserver://db:1433;user=sa;password=p@ss', 'db:1433', 'jdbc:sqlserver://~:1;user=sa;password=p@ss'],
  ['sqlserver://sa:p@ss@db?database=shop', 'db:1433', 'sqlserver://sa:p@ss@~:1?database=shop'],
  ['Server=localhost,1433', 'localhost:1433', 'Server=~,1'],
  ['Server=tcp:db,1444;User Id=sa;Password="p@ss"', 'db:1444', 'Server=tcp:~,1;User Id=sa;Password="p@ss"'],
  ['Data Source=db;Initial Catalog=shop', 'db:1433', 'Data Source=~,1;Initial Catalog=shop'],
  ['Host=db;Username=app;Password=p@ss;', 'db:5432', 'Host=~;Username=app;Password=p@ss;Port=1'],
  ['Host=a:5433,b;Database=shop', 'a:5433 b:5432', 'Host=~:1,~:2;Database=shop'],
  ['Server=db;Port=3307;Uid=app;Pwd=p@ss', 'db:3307', 'Server=~;Port=1;Uid=app;Pwd=p@ss'],
  ['host=localhost dbname=shop', 'localhost:5432', 'host=~ dbname=shop port=1'],
  ["password='p@ss' host=a,b port=5433,5434", 'a:5433 b:5434', "password='p@ss' host=~,~ port=1,2"],
  ['pgsql:host=db;dbname=shop', 'db:5432', 'pgsql:host=~;dbname=shop;port=1'],
  ['mongodb://db', 'db:27017', 'mongodb://~:1/?directConnection=true'],
  ['mongodb://db/shop?replicaSet=rs0', 'db:27017', 'mongodb://~:1/shop?replicaSet=rs0&directConnection=true'],
  ['mongodb://a,b/shop', 'a:27017 b:27017', 'mongodb://~:1,~:2/shop'],
  ['http://api/v1/pay', 'api:80', 'http://~:1/v1/pay'],
])(
  'parseDependency() finds every host in %s, and withPorts() rewrites each to a local proxy port',
  ([text, addresses, proxied]) => {
    const dependency = parseDependency('DB', text!);
    expect(dependency.addresses.map(({ host, port }) => `${host}:${port}`).join(' ')).toBe(addresses);
    expect(dependency.withPorts([1, 2].slice(0, dependency.addresses.length))).toBe(
      proxied!.replaceAll('~', '127.0.0.1'),
    );
    if (/p(@|%40)ss/.test(text!))
      expect([dependency.password, dependency.secrets]).toEqual(['p@ss', expect.arrayContaining(['p@ss'])]);
  },
);

test.for([
  'shop.db',
  'Data Source=shop.db',
  'jdbc:h2:mem:shop;password=hunter2',
  'jdbc:oracle:thin:app/hunter2@alias',
  'postgres://app:hunter2@/shop?host=/run/postgresql',
  'host=/run/postgresql password=hunter2',
  'foo://app:hunter2@db/shop',
  'postgres://app:hunter2@db:99999/shop',
  'mongodb+srv://app:hunter2@cluster.example.com',
])('parseDependency() rejects %s without showing the password in the error', (text) => {
  expect(() => parseDependency('DB', text)).toThrow(/^--dependency DB: (?!.*hunter2)/);
});

test.for([
  ['postgres://db/shop', false, 'set sslmode=disable'],
  ['postgres://db/shop?channel_binding=require', true, 'set sslmode=disable'],
  ['host=db sslmode=verify-full', true, 'set sslmode=disable'],
  ['Host=db;SSL Mode=Require', true, 'set SSL Mode=Disable'],
  ['jdbc:mysql://db/shop?sslMode=REQUIRED', true, 'set sslMode=DISABLED'],
  ['app@tcp(db)/shop?tls=true', true, 'set tls=false'],
  ['rediss://cache', true, 'use redis:// in place of rediss://'],
  ['mongodb://db/?tls=true', true, 'set tls=false'],
] as const)(
  'parseDependency() detects whether %s requires TLS, and names the setting that disables it',
  ([text, requiresTls, tlsAdvice]) => {
    expect(parseDependency('DB', text)).toMatchObject({ requiresTls, tlsAdvice });
  },
);
