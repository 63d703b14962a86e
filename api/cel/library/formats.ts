/**
 * Named formats, which validate a string and return error messages. Sources: apiserver pkg/cel/library/format.go;
 * kube-openapi pkg/validation/strfmt.
 */
import {
  isQualifiedName,
  isValidLabelValue,
  type NameRule,
  nameIsDNS1035Label,
  nameIsDNSLabel,
  nameIsDNSSubdomain,
} from "../../machinery/names.js";
import { parseRequestURI } from "../../machinery/url.js";
import { Optional } from "../evaluate/optional.js";
import { parseTimestamp } from "../evaluate/time.js";
import { type CelLibrary, SpecialValue } from "../evaluate/values.js";

class NamedFormat extends SpecialValue {
  readonly type = "kubernetes.NamedFormat";
  constructor(
    readonly name: string,
    /** The size of the format's regular expression, which determines the cost of `validate`. */
    readonly maxRegexSize: number,
    readonly validate: (text: string) => readonly string[],
  ) {
    super();
  }
  equals(other: NamedFormat): boolean {
    return this.name === other.name;
  }
}

const nameFormat = (rule: NameRule) => (text: string) => rule(text, false);
/** Validates the start of a name, like a `generateName`, which may end in a dash. */
const namePrefixFormat = (rule: NameRule) => (text: string) => rule(text, true);
const validator =
  (isValid: (text: string) => boolean, message: string) =>
  (text: string): string[] =>
    isValid(text) ? [] : [message];

function validateURI(text: string): string[] {
  const parsed = parseRequestURI(text);
  return "error" in parsed ? [parsed.error] : [];
}

const UUID = /^[0-9a-f]{8}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{12}$/i;
const isBase64 = (text: string): boolean => text !== "" && text.length % 4 === 0 && /^[A-Za-z0-9+/]+={0,2}$/.test(text);
const isDate = (text: string): boolean =>
  /^\d{4}-\d\d-\d\d$/.test(text) && parseTimestamp(`${text}T00:00:00Z`) !== undefined;

/** Matches `hh:mm:ss`, an optional fraction of a second, and a time zone, in lower case. */
const TIME_OF_DAY = /^(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:.\d+)?(?:z|[+-]\d\d:\d\d)$/;

/**
 * Whether the text is a date and time. Like upstream, this accepts lower-case letters, and any character in place of
 * the decimal point.
 */
function isDateTime(text: string): boolean {
  const [date, time] = text.toLowerCase().split("t", 2) as [string, string | undefined];
  return time !== undefined && isDate(date) && TIME_OF_DAY.test(time);
}

const FORMATS: ReadonlyMap<string, NamedFormat> = new Map([
  ["dns1123Label", new NamedFormat("DNS1123Label", 30, nameFormat(nameIsDNSLabel))],
  ["dns1123Subdomain", new NamedFormat("DNS1123Subdomain", 60, nameFormat(nameIsDNSSubdomain))],
  ["dns1035Label", new NamedFormat("DNS1035Label", 30, nameFormat(nameIsDNS1035Label))],
  ["qualifiedName", new NamedFormat("QualifiedName", 60, isQualifiedName)],
  ["dns1123LabelPrefix", new NamedFormat("DNS1123LabelPrefix", 30, namePrefixFormat(nameIsDNSLabel))],
  ["dns1123SubdomainPrefix", new NamedFormat("DNS1123SubdomainPrefix", 60, namePrefixFormat(nameIsDNSSubdomain))],
  ["dns1035LabelPrefix", new NamedFormat("DNS1035LabelPrefix", 30, namePrefixFormat(nameIsDNS1035Label))],
  ["labelValue", new NamedFormat("LabelValue", 40, isValidLabelValue)],
  ["uri", new NamedFormat("URI", 1103, validateURI)],
  [
    "uuid",
    new NamedFormat(
      "uuid",
      70,
      validator((text) => UUID.test(text), "does not match the UUID format"),
    ),
  ],
  ["byte", new NamedFormat("byte", 84, validator(isBase64, "invalid base64"))],
  ["date", new NamedFormat("date", 71, validator(isDate, "invalid date"))],
  ["datetime", new NamedFormat("datetime", 71, validator(isDateTime, "invalid datetime"))],
]);

const optional = (format: NamedFormat | undefined): Optional => (format ? Optional.of(format) : Optional.none);

export const FORMAT: CelLibrary = {
  ...Object.fromEntries(Array.from(FORMATS, ([name, format]) => [`format.${name}`, () => format])),
  "format.named": (name: string) => optional(FORMATS.get(name)),
  validate: (format: NamedFormat, text: string) => {
    const errors = format.validate(text);
    return errors.length > 0 ? Optional.of(errors) : Optional.none;
  },
};
