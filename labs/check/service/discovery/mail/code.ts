/** Finds mail settings in the scripts of a command and in Django's settings module. */
import { relative } from 'node:path';
import type { Setting } from '../application.ts';
import { type Program, scriptsOf } from '../variables.ts';

/** Such as `os.getenv("SMTP_HOST", "smtp.example.com")`, `env.int("EMAIL_PORT", default=587)` or `env.SMTP_PORT ?? 587`. */
const DEFAULT =
  /(?:env\.|(?:env(?:iron)?|config)(?:\.\w+)?[([]\s*["'])(\w*(?:MAIL|SMTP)\w*)(?:["']\s*,\s*(?:default\s*=\s*)?|["']?[)\]]?\s*(?:\|\||\?\?|or)\s*)(?:["']([^"'\n]+)["']|(\d+|true)\b)/gi;
const LITERAL = /^(EMAIL_(?:HOST|PORT))\s*=\s*(?:["']([\w.-]+)["']|(\d+))\s*(?:#.*)?$/gm;
const OTHER_BACKEND = /^EMAIL_BACKEND\s*=\s*["'][\w.]*\b(console|locmem|dummy|filebased)\b/m;
const SETTINGS_MODULE = /DJANGO_SETTINGS_MODULE["']\]?\s*[,=]\s*["']([\w.]+)/;

/** The defaults of variables, and Django's literal settings, which are fixed. */
export function mailSettingsInCode(words: readonly string[], { cwd, env }: Program): Setting[] {
  const scripts = scriptsOf(words, cwd);
  const entries = [...scripts, ...scriptsOf(['manage.py'], cwd)];
  const module = env.DJANGO_SETTINGS_MODULE ?? entries.map(({ text }) => SETTINGS_MODULE.exec(text)?.[1]).find(Boolean);
  const django = scriptsOf(module ? [module] : [], cwd);
  const base = scriptsOf(module ? [module.replace(/\w+$/, 'base')] : [], cwd);
  const find = (files: typeof scripts, pattern: RegExp): Setting[] =>
    files.flatMap(({ path, text }) =>
      [...text.matchAll(pattern)].map(([, name, quoted, bare]) => ({
        name: name!,
        value: quoted ?? bare!,
        origin: relative(cwd, path),
        isFixed: pattern === LITERAL,
      })),
    );
  const sending = django.filter(({ text }) => !OTHER_BACKEND.test(text));
  return [...find([...scripts, ...django, ...base], DEFAULT), ...find(sending, LITERAL)];
}
