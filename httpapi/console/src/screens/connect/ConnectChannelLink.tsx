import { Icon } from "../../components/Icon";
import { hasPermission } from "../../data/api";
import { canAdminister } from "../../data/roles";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";

/** The button in a page's header that starts the wizard. */
export function ConnectChannelLink() {
  if (!canAdminister() || !hasPermission("connectors.write")) return null;
  return (
    <a class="button main end" href={routeUrl("connect")}>
      <Icon name="plus" />
      {t.connect.title}
    </a>
  );
}
