import { effect } from "@preact/signals";
import { lazyScreen } from "../../components/lazyScreen";
import { directoryStatus, teams } from "../../data/directory";
import { canAdminister } from "../../data/roles";
import { route, routeUrl } from "../../shell/route";
import type { Screen } from "../../shell/screens";
import { t } from "../../texts";
import { findTrial } from "./trial";

export const screen: Screen = {
  route: "start",
  title: () => t.onboarding.title,
  permission: "teams.write",
  nav: { icon: "go", order: 90, key: "e", isShown: () => findTrial() !== undefined },
  View: lazyScreen(
    () => t.onboarding.title,
    async () => (await import("../adminScreens")).OnboardingScreen,
  ),
};

// The console opens on this screen if the cluster has no teams.
effect(() => {
  const empty = directoryStatus.value.ready && !teams.value.size;
  if (empty && route.value[0] === "" && canAdminister()) location.replace(routeUrl("start"));
});
