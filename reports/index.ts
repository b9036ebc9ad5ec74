/** The public API of `@mqlab/reports`, which renders run data as reports. */
export { type BuildOptions, buildReports, type RenderOptions, renderReports } from './build.ts';
export type * from './chart-spec.ts';
export { extractCode } from './code-excerpt.ts';
export { formatFigure, formatNumber, formatQuantity } from './format.ts';
export {
  checkRunData,
  parseRunData,
  RunDataError,
  readRunData,
  readRunDataDir,
  runName,
  writeRunData,
} from './load-run-data.ts';
export { templateProblems } from './placeholders.ts';
export type * from './run-data.ts';
export { benchRunSchema, labRunSchema } from './run-data.ts';
export { type ReportServer, serveReports } from './serve.ts';
export { questionProblems } from './study/check-question.ts';
export { loadQuestions, type Question, type Questions } from './study/load-questions.ts';
export { TemplateError } from './template.ts';
