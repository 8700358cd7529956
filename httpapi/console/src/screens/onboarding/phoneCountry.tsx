import { useEffect, useMemo, useState } from "preact/hooks";
import { Select } from "../../components/formControls";
import { Interpolate } from "../../components/Interpolate";
import { api } from "../../data/api";
import { userTimeZone } from "../../data/overview";
import { t } from "../../texts";
import { listCountries } from "../inboxes/PhoneCountryField";

/** Offers the country of the user's time zone as the default for phone numbers, unless the cluster has had one. */
export function usePhoneCountry(isFixed: boolean) {
  const [country, setCountry] = useState<string>(); // undefined: there is nothing to choose
  const countries = useMemo(listCountries, [t.language]);
  useEffect(() => {
    api.call("GET /v1/numbering", { query: { zone: userTimeZone } }).then(
      ({ data }) => setCountry(data.revision ? undefined : (data.suggested_region ?? "")),
      () => undefined, // the setup works without a country
    );
  }, []);
  const store = async () => {
    if (country && !isFixed) await api.call("PUT /v1/numbering", { body: { phone_region: country } });
  };
  const options = { "": t.onboarding.noCountry, ...countries };
  const select = <Select<string> name={t.requests.fields.phone_region} value={country ?? ""} options={options} onSelect={setCountry} />;
  const field = country !== undefined && !isFixed && (
    <p class="soft sentence">
      <Interpolate text={t.onboarding.phoneCountry} values={{ country: select }} />
    </p>
  );
  return { field, store };
}
