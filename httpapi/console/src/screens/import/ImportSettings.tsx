import type { ImportPreview, ImportRequest } from "../../../client/rondo";
import { InlineLabel, Select } from "../../components/formControls";
import { interpolate, t } from "../../texts";
import type { ImportKind } from "./requests";
import { describeNotice, fieldLabel } from "./wording";

interface Props {
  kind: ImportKind;
  request: ImportRequest;
  preview: ImportPreview;
  onChange: (request: ImportRequest) => void;
}

/** Shows how the server has read a file, and lets the user change it. */
export function ImportSettings(props: Props) {
  const { kind, request, preview, onChange } = props;
  const { columns: _, ...withoutColumns } = request;
  const hasColumn = (...fields: string[]) => preview.columns.some(({ field }) => fields.includes(field));
  const keepsRemoval = preview.rows.some((row) => row.warnings?.some(({ code }) => code === "access_kept"));
  const lacksTeam = preview.rows.some(({ reason }) => reason?.code === "unknown_team");
  const checkbox = (option: keyof typeof t.imports.options, byDefault = false) => (
    <label class="row">
      <input
        type="checkbox"
        checked={request[option] ?? byDefault}
        onChange={(event) => onChange({ ...request, [option]: event.currentTarget.checked })}
      />
      {t.imports.options[option]}
    </label>
  );
  return (
    <>
      {preview.sheets.length > 1 && (
        <InlineLabel class="import-sheet" name={t.imports.sheet}>
          <Select
            value={request.sheet ?? preview.sheet}
            options={Object.fromEntries(preview.sheets.map((name) => [name, name]))}
            onSelect={(sheet) => onChange({ ...withoutColumns, sheet })}
          />
        </InlineLabel>
      )}
      {(request.sheet ?? preview.sheet) === preview.sheet && <ColumnMapping {...props} />}
      {kind === "agents" && checkbox("available")}
      {(request.create_teams || lacksTeam) && checkbox("create_teams")}
      {(request.restore_access || keepsRemoval) && (
        <label class="row">
          <input
            type="checkbox"
            checked={Boolean(request.restore_access?.length)}
            onChange={(event) => onChange({ ...request, restore_access: event.currentTarget.checked ? ["*"] : [] })}
          />
          {t.imports.restoreAccess}
        </label>
      )}
      {hasColumn("tags") && checkbox("add_tags", true)}
      {hasColumn("owner") && checkbox("restore_owners")}
      {hasColumn("language", "languages") && checkbox("keep_languages")}
    </>
  );
}

function ColumnMapping({ request, preview, onChange }: Props) {
  const texts = t.imports;
  const offered = Object.keys(texts.fields).filter((field) => preview.fields.includes(field));
  const options = { "": texts.skip, ...Object.fromEntries(offered.map((field) => [field, fieldLabel(field)])) };
  const fields = request.columns ?? preview.columns.map(({ field }) => field);
  return (
    <section>
      <h2>{texts.columns}</h2>
      {preview.columns.map(
        ({ warning, example }, index) =>
          warning &&
          example && (
            <p key={index} class="late">
              {describeNotice(warning)}
            </p>
          ),
      )}
      <ul class="import-columns">
        {preview.columns.map(({ header, example }, index) => {
          const name = header || interpolate(texts.column, { number: String(index + 1) });
          if (!example) return null;
          return (
            <li key={index}>
              <b class="cut">{name}</b>
              <bdi class="cut small dim">{example}</bdi>
              <Select<string>
                name={name}
                value={fields[index] ?? ""}
                options={options}
                onSelect={(field) => onChange({ ...request, columns: fields.with(index, field) })}
              />
            </li>
          );
        })}
      </ul>
    </section>
  );
}
