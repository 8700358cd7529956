import { render } from "preact";
import { enter, me } from "./data/api";
import { startStream, streaming } from "./data/stream";
import { Frame } from "./shell/Frame";
import { startKeys } from "./shell/keys";
import { startNotices } from "./shell/notices";
import { preloadScreens } from "./shell/preload";
import { chooseTheme, theme } from "./shell/theme";
import { say } from "./shell/toast";
import "./shell/tokens.css";
import "./shell/base.css";
import { fill, readTexts, t } from "./texts";

chooseTheme(theme.value);
const back = sessionStorage.getItem("rondo.back");
const [known] = await Promise.all([enter().catch(() => undefined), readTexts()]);
const root = document.getElementById("console");
if (known === undefined && root) render(<Nothing />, root);
if (known && root) {
  if (back && !location.hash) location.hash = back;
  sessionStorage.removeItem("rondo.back");
  startStream();
  startKeys();
  startNotices();
  // Data requests wait for the stream. Rendering and preloading come after them, so that they do not delay the requests.
  await Promise.race([streaming, new Promise((done) => setTimeout(done, 200))]);
  render(<Frame />, root);
  setTimeout(preloadScreens);
  // The invitation page sets this. It is the first time that an invited agent can be told their id.
  if (sessionStorage.getItem("rondo.welcome"))
    say(fill(t.frame.welcome, { id: me() }), { name: t.frame.dismiss, run: () => {} }, undefined, 60_000);
  sessionStorage.removeItem("rondo.welcome");
}

/** Shown when no node responds at startup. */
function Nothing() {
  return (
    <main class="empty">
      <h1>{t.shell.noStart}</h1>
      <button type="button" class="button main" onClick={() => location.reload()}>
        {t.shell.tryAgain}
      </button>
    </main>
  );
}
