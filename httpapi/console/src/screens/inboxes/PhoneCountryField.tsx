import { useMemo } from "preact/hooks";
import { Select, SettingRow } from "../../components/formControls";
import { t } from "../../texts";

/** The regions that browsers can name, but that have no numbering plan of their own. */
const withoutNumbers = /AQ|BV|CP|CQ|DG|EA|EU|EZ|GS|HM|IC|PN|QO|TF|UM|UN|XA|XB|ZZ/;

/** Returns the names of the countries by their codes. Browsers have no such list, so it tries every code and skips obsolete ones. */
export function listCountries(): Record<string, string> {
  const names = new Intl.DisplayNames(t.language, { type: "region", fallback: "none" });
  const letters = [..."ABCDEFGHIJKLMNOPQRSTUVWXYZ"];
  const countries = letters
    .flatMap((first) => letters.map((second) => [first + second, names.of(first + second) ?? ""] as const))
    .filter(([code, name]) => name && !withoutNumbers.test(code) && new Intl.Locale(`und-${code}`).region === code);
  return Object.fromEntries(countries.sort(([, a], [, b]) => a.localeCompare(b, t.language)));
}

interface Props {
  value: string | null | undefined;
  onSelect: (country: string | null) => void;
  error?: string | undefined;
}

/** Chooses the country of an inbox's phone numbers that have no country code. */
export function PhoneCountryField({ value, onSelect, error }: Props) {
  const texts = t.requests;
  const countries = useMemo(listCountries, [t.language]);
  return (
    <SettingRow name={texts.fields.phone_region} hint={texts.countryHint} error={error}>
      <Select<string>
        value={value ?? ""}
        options={{ "": texts.defaultCountry, ...countries }}
        onSelect={(code) => onSelect(code || null)}
      />
    </SettingRow>
  );
}
