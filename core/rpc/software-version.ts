/** The version that the client sends in ApiVersions (KIP-511). `npm version` copies it from the root package.json. */
export const SOFTWARE_VERSION = '0.7.0';
