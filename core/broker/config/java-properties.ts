/** The parser is in `security/`, because the client's file config provider uses it too. */
export { parseJavaProperties } from '../../support/java-properties.ts';
