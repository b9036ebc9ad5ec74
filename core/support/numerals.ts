/** Rewrites quantities in words, such as `一个半小时` or `每秒两千条`, as digits followed by a unit. */

const DIGITS = '零一二三四五六七八九';
const PLACES: Readonly<Record<string, number>> = { 十: 10, 百: 100, 千: 1e3, 万: 1e4, 亿: 1e8 };
const NUMERAL = /[\d.零一二三四五六七八九十][\d.,零一二三四五六七八九十百千万亿]*/g;
/** The parsers read these themselves. */
const WITH_SUFFIX = /^[\d.,]+(千|[百千]?万|万?亿)?$/;

/** Returns NaN for a range such as `两三`, and for places in the wrong order. */
function numeralValue(text: string): number {
  const place = [...'亿万千百十'].find((each) => text.includes(each));
  if (place === undefined) return text.length === 1 && DIGITS.includes(text) ? DIGITS.indexOf(text) : Number(text);
  const [before = '', after = '', ...more] = text.split(place);
  const scale = PLACES[place]!;
  // A single last digit has the next lower place: `一万五` is 15,000, and `一万零五` is 10,005.
  const rest = numeralValue(after.replace(/^零/, '')) * (after.length === 1 && !(after in PLACES) ? scale / 10 : 1);
  if (more.length > 0 || rest >= scale) return Number.NaN;
  return Number(((before === '' ? 1 : numeralValue(before)) * scale + rest).toPrecision(15));
}

/** Leaves unchanged what it does not understand, so that the caller rejects it. */
export function inDigits(text: string): string {
  return text
    .replaceAll('两', '二')
    .replace(NUMERAL, (numeral) => {
      const value = WITH_SUFFIX.test(numeral) ? Number.NaN : numeralValue(numeral);
      return Number.isNaN(value) ? numeral : String(value);
    })
    .replace(/^(\d+) ?个半/, '$1.5')
    .replace(/^(\d+) ?(\p{Script=Han}+)半钟?$/u, '$1.5$2')
    .replace(/^(半|half an? )/i, '0.5')
    .replace(/^(日|月|年)均/, '每$1')
    .replace(/^每 ?(\d* ?\p{Script=Han}+) ?(\d.*)$/u, (_, period, amount) => `${amount}/${period.replace(' ', '')}`);
}
