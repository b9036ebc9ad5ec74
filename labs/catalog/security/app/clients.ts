/** The client settings of a service that authenticates with SCRAM, without and with TLS. */

export type Settings = Readonly<Record<string, string>>;

const scram = (user: string, password: string): Settings => ({
  'sasl.mechanism': 'SCRAM-SHA-512',
  'sasl.username': user,
  'sasl.password': password,
});

export function authenticated(user: string, password: string): Settings {
  // #excerpt authenticated
  return { ...scram(user, password), 'security.protocol': 'SASL_PLAINTEXT' };
  // #end
}

export function encrypted(user: string, password: string, caPem: string): Settings {
  // #excerpt encrypted
  return { ...scram(user, password), 'security.protocol': 'SASL_SSL', 'ssl.ca.pem': caPem };
  // #end
}
