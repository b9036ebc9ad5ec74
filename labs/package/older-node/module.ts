/** `node:module` where flushCompileCache (22.10) or registerHooks (22.15) may be missing. */
import module from 'node:module';

export const { createRequire, isBuiltin, registerHooks, SourceMap } = module;
export const flushCompileCache = module.flushCompileCache ?? (() => {});
