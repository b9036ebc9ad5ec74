export const HARMLESS = new Map<string, string>();
