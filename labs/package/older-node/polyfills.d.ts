/** What `globals.ts` adds to Node 20. It does so only in the package's own processes and threads. */
/// <reference lib="es2024.promise" />
/// <reference lib="es2024.collection" />
/// <reference lib="es2025.collection" />
