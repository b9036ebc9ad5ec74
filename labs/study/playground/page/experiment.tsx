/**
 * The controls of a lab's report. One worker evaluates the model and another runs the simulation, so a prediction never
 * waits for a run. A simulated result is shown only with the values that it ran with.
 */
import { LanguageContext } from '@mqlab/reports/cluster-view/language-context.ts';
import { formatNumber } from '@mqlab/reports/format.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { type JSX, render } from 'preact';
import { useContext, useEffect, useState } from 'preact/hooks';
import { differences } from '../../../kit/experiment/experiment.ts';
import { textIn } from '../../../kit/parameters/parameter.ts';
import { valueText } from '../../../kit/parameters/values.ts';
import { readingText } from '../../../kit/sweep/reading-text.ts';
import type { Point, PointRequest } from '../engine/experiment-program.ts';
import { LatestRequest, type Outcome } from '../latest-request.ts';
import type { Engine } from './engine.ts';
import { useExperimentWords } from './experiment-words.ts';
import { ParameterControl } from './parameter-control.tsx';

const SEED = 1;
/** A simulation starts when the controls have not moved for this long. */
const DEBOUNCE_MS = 250;

/** By parameter, as after `--set NAME=`. */
type Given = Readonly<Record<string, string>>;

/** What `experimentHtml` stores in the section. */
interface Setup {
  readonly lab: string;
  readonly controls: readonly string[];
  readonly loadTitle: string;
  readonly given: Given;
}

function usePoint(engine: Engine, lab: string, given: Given): { point?: Point; error?: string } {
  const connect = () => new LatestRequest<PointRequest, Point>(engine, 'experiment');
  const [model] = useState(connect);
  const [simulator] = useState(connect);
  const [predicted, setPredicted] = useState<Outcome<Point>>({});
  const [simulated, setSimulated] = useState<Outcome<Point> & { readonly given?: Given }>({});
  useEffect(() => {
    model.send({ lab, given }, (outcome) => setPredicted(({ response }) => ({ response, ...outcome })));
    const simulate = () => simulator.send({ lab, given, seed: SEED }, (outcome) => setSimulated({ ...outcome, given }));
    const timer = setTimeout(simulate, DEBOUNCE_MS);
    return () => {
      clearTimeout(timer);
      simulator.cancel();
    };
  }, [lab, given, model, simulator]);
  useEffect(
    () => () => {
      model.close();
      simulator.close();
    },
    [model, simulator],
  );
  const current = simulated.given === given ? simulated : {};
  // The first line of a stack trace is its message.
  return { point: current.response ?? predicted.response, error: (predicted.error ?? current.error)?.split('\n')[0] };
}

function Readings({ point, error }: { readonly point: Point; readonly error?: string }): JSX.Element {
  const words = useExperimentWords();
  const language = useContext(LanguageContext);
  const { metrics, predicted, measured } = point;
  const isRunning = measured === undefined && error === undefined;
  const titleOf = (name: string): string => textIn(language, metrics[name]!.title);
  const differing = differences(point, 'sim', predicted, measured ?? {}).map(titleOf);
  const verdict = differing.length === 0 ? words.agrees : words.differs(words.list(differing));
  return (
    <div>
      <table aria-busy={isRunning}>
        <thead>
          <tr>
            {words.columns.map((column) => (
              <th key={column} scope="col">
                {column}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {Object.entries(metrics).map(([name, metric]) => (
            <tr key={name}>
              <th scope="row">{titleOf(name)}</th>
              <td>{readingText(metric, predicted[name], language)}</td>
              <td>{isRunning ? '…' : readingText(metric, measured?.[name], language)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <p role="status">{error !== undefined ? words.failed(error) : isRunning ? words.running : verdict}</p>
    </div>
  );
}

function Load({ title, load }: { readonly title: string; readonly load: readonly number[] }): JSX.Element {
  const words = useExperimentWords();
  const [most, total] = [Math.max(...load), load.reduce((sum, records) => sum + records, 0)];
  const even = total / load.length;
  const empty = load.filter((records) => records === 0).length;
  return (
    <figure class="load">
      <strong>{title}</strong>
      <svg viewBox={`0 0 ${load.length} 1`} preserveAspectRatio="none" role="img" aria-label={title}>
        {load.map((records, lane) => (
          <rect key={lane} x={lane + 0.1} y={1 - records / most} width={0.8} height={records / most}>
            <title>{words.labeled(`#${lane}`, formatNumber(records))}</title>
          </rect>
        ))}
        <path d={`M0 ${1 - even / most}h${load.length}`} />
      </svg>
      <figcaption class="note">
        {words.load(formatNumber(most), formatNumber(total), formatNumber(even), empty, load.length)}
      </figcaption>
    </figure>
  );
}

function Command({ lab, given, flags = [] }: { lab: string; given: Given; flags?: readonly string[] }): JSX.Element {
  const all = [...flags, ...Object.entries(given).map(([name, text]) => `--set ${name}=${text}`)];
  return (
    <pre class="command">
      <code>
        npx mqlab lab run {lab}
        {all.map((flag) => [
          ' ',
          <span key={flag} class="word">
            {flag}
          </span>,
        ])}
      </code>
    </pre>
  );
}

function Experiment({ id, engine, setup }: { id: string; engine: Engine; setup: Setup }): JSX.Element {
  const words = useExperimentWords();
  const language = useContext(LanguageContext);
  const { lab, controls, loadTitle } = setup;
  const [given, setGiven] = useState(setup.given);
  const { point, error } = usePoint(engine, lab, given);
  if (point === undefined) return <p role="status">{error === undefined ? words.running : words.failed(error)}</p>;
  const { parameters } = point;
  const control = (name: string): JSX.Element | null => {
    const parameter = parameters[name]!;
    if ('choices' in parameter) return null;
    const onChange = (text?: string): void =>
      setGiven(({ [name]: _, ...others }) => (text === undefined ? others : { ...others, [name]: text }));
    return <ParameterControl key={name} id={`${id}.${name}`} text={given[name]} {...{ name, parameter, onChange }} />;
  };
  const defaults = controls.map((name) => [name, valueText(parameters[name]!, parameters[name]!.default!)]);
  const stated: Given = { ...Object.fromEntries(defaults), ...given };
  const { [controls[0]!]: swept, ...fixed } = stated;
  return (
    <>
      <div class="pair">{controls.map(control)}</div>
      <details>
        <summary>{words.more}</summary>
        <div class="pair">
          {Object.keys(parameters)
            .filter((name) => !controls.includes(name))
            .map(control)}
        </div>
      </details>
      <div class="pair">
        <Readings point={point} error={error} />
        <Load title={loadTitle} load={point.load} />
      </div>
      <p>{words.wholeLab}</p>
      <Command lab={lab} given={stated} />
      <details>
        <summary>{words.method}</summary>
        <p>{textIn(language, point.method)}</p>
        <p>{words.thisPoint}</p>
        <Command lab={lab} given={fixed} flags={[`--seed ${SEED}`, `--sweep ${controls[0]}=${swept}`]} />
      </details>
    </>
  );
}

export function showExperiment(section: HTMLElement, engine: Engine, isShown: boolean): void {
  render(
    <LanguageContext.Provider value={section.lang as Language}>
      {isShown && <Experiment id={section.id} engine={engine} setup={JSON.parse(section.dataset.setup!)} />}
    </LanguageContext.Provider>,
    section.querySelector('.place')!,
  );
}
