import { render } from "preact";
import { followAccessChanges } from "./data/accessChanges";
import { currentAgentId, loadCurrentUser } from "./data/api";
import { startStream, streamStarted } from "./data/stream";
import { offersRoot } from "./shell/alerts";
import { Frame } from "./shell/Frame";
import { startHeartbeat } from "./shell/heartbeat";
import { startNotifications } from "./shell/notifications";
import { Offers } from "./shell/Offers";
import { preloadScreens } from "./shell/preload";
import { startShortcuts } from "./shell/shortcuts";
import { setTheme, theme } from "./shell/theme";
import { showToast } from "./shell/toast";
import "./styles";
import { interpolate, loadTexts, t } from "./texts";

/** Until the first screen has its data, other downloads would compete for its connections and CPU. */
const preloadDelayMs = 500;

setTheme(theme.value);
const returnHash = sessionStorage.getItem("rondo.back");
const [user] = await Promise.all([loadCurrentUser().catch(() => undefined), loadTexts()]);
const root = document.getElementById("console");
if (user === undefined && root) render(<ConnectionError />, root);
if (user && root) {
  if (returnHash && !location.hash) location.hash = returnHash;
  sessionStorage.removeItem("rondo.back");
  followAccessChanges();
  startStream();
  startShortcuts();
  startNotifications();
  startHeartbeat();
  // Data requests wait for the stream. Rendering and preloading come after them, so that they do not delay the requests.
  await Promise.race([streamStarted, new Promise((done) => setTimeout(done, 200))]);
  render(<Frame />, root);
  render(<Offers />, offersRoot);
  setTimeout(preloadScreens, preloadDelayMs);
  // The invitation page sets this. It is the first time that an invited agent can be told their id.
  if (sessionStorage.getItem("rondo.welcome"))
    showToast(interpolate(t.frame.welcome, { id: currentAgentId() }), { name: t.frame.dismiss, run: () => {} }, undefined, 60_000);
  sessionStorage.removeItem("rondo.welcome");
}

/** Shown when no node responds at startup. */
function ConnectionError() {
  return (
    <main class="empty">
      <h1>{t.shell.cannotConnect}</h1>
      <button type="button" class="button main" onClick={() => location.reload()}>
        {t.shell.tryAgain}
      </button>
    </main>
  );
}
