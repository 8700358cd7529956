import { routeUrl } from "../shell/route";
import { findScreen } from "../shell/screens";
import { t } from "../texts";

/** The empty state of a cluster without teams, with a link to the setup screen. */
export const NoTeams = () => (
  <div class="empty">
    <p>{t.overview.noTeams}</p>
    {findScreen("start") && (
      <a class="button main" href={routeUrl("start")}>
        {t.onboarding.title}
      </a>
    )}
  </div>
);
