import { lazyScreen } from "../../components/lazyScreen";
import type { Screen } from "../../shell/screens";
import { t } from "../../texts";

const title = () => t.contacts.title;

export const screen: Screen = {
  route: "contacts",
  title,
  permission: "contacts.read",
  nav: { icon: "contact", order: 34, key: "k" },
  rendersWhileLoading: true,
  View: lazyScreen(title, async () => (await import("./Contacts")).Contacts),
};
