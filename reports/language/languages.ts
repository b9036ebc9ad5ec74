/** The languages of the study page and the console. Every text exists in each of them. */
export const languages = ['en', 'zh'] as const;
export type Language = (typeof languages)[number];

export function isLanguage(name: string): name is Language {
  return (languages as readonly string[]).includes(name);
}

/** One text in each language. */
export type Bilingual = Readonly<Record<Language, string>>;

/** Computes one value per language. */
export function perLanguage<T>(compute: (language: Language) => T): Record<Language, T> {
  return { en: compute('en'), zh: compute('zh') };
}
