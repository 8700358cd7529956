import { listLeftDrafts } from "../data/draft";
import { interpolate, t } from "../texts";

/** Reminds the user of unsaved edits on other screens. */
export function LeftDrafts() {
  return listLeftDrafts().map(({ name, url }) => (
    <p key={url} class="left-draft small">
      {interpolate(t.entry.unsavedElsewhere, { name })}{" "}
      <a class="link" href={url}>
        {t.entry.review}
      </a>
    </p>
  ));
}
