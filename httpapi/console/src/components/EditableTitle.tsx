import { routeUrl } from "../shell/route";
import { t } from "../texts";

interface Props {
  /** The route and title of the parent list. */
  backLink: [string, string];
  name: string;
  /** Renames the resource. If omitted, the name is read-only. */
  onChange?: ((name: string) => void) | undefined;
}

/** The page title of a settings screen, editable in place. */
export function EditableTitle({ backLink: [list, title], name, onChange }: Props) {
  return (
    <>
      <a class="link soft" href={routeUrl(...list.split("/"))}>
        {title}
      </a>
      <span class="dim" aria-hidden="true">
        /
      </span>
      <h1>
        {onChange ? (
          <input
            type="text"
            class="title"
            aria-label={t.setup.name}
            value={name}
            onInput={(event) => onChange(event.currentTarget.value)}
          />
        ) : (
          <bdi>{name}</bdi>
        )}
      </h1>
    </>
  );
}
