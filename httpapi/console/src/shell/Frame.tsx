import type { ComponentChildren } from "preact";
import { useEffect, useErrorBoundary, useRef } from "preact/hooks";
import { currentAgentId, currentUser, reloadPage } from "../data/api";
import { myOffers, unreadConversations, unreadNotifications } from "../data/attention";
import { directoryStatus } from "../data/directory";
import { canAdminister } from "../data/roles";
import { interpolate, t } from "../texts";
import { LeftDrafts } from "./LeftDrafts";
import { Navigation } from "./Navigation";
import { route } from "./route";
import { ShortcutSheet } from "./ShortcutSheet";
import { StatusBanner } from "./StatusBanner";
import { findScreen, homeScreen, isKnownScreen, type Screen } from "./screens";
import { Search } from "./search/Search";
import { Toast } from "./toast";
import { WrapUpBar } from "./WrapUpBar";
import { WriteWarnings } from "./WriteWarnings";

export function Frame() {
  const [name = "", ...rest] = route.value;
  // Without access control, the role is in the directory. Waiting for it avoids a flash of another role's screens.
  const roleKnown =
    Boolean(currentUser.value?.role) || !currentAgentId() || directoryStatus.value.ready || Boolean(directoryStatus.value.error);
  const screen = name === "" ? homeScreen() : findScreen(name);
  const main = useRef<HTMLElement>(null);
  const shown = useRef(name);
  useEffect(() => {
    if (shown.current === name) return;
    shown.current = name;
    scrollTo(0, 0);
    if (!main.current?.contains(document.activeElement)) main.current?.focus({ preventScroll: true });
  }, [name]);
  if (!roleKnown) return <StatusBanner />;
  return (
    <>
      <TabTitle screen={screen} />
      <StatusBanner />
      <Navigation current={screen} skip={() => main.current?.focus()} />
      <main ref={main} tabIndex={-1}>
        <WrapUpBar />
        <LeftDrafts />
        <ErrorBoundary>
          <ActiveScreen screen={screen} rest={rest} />
        </ErrorBoundary>
      </main>
      <Search />
      <ShortcutSheet />
      <WriteWarnings />
      <Toast showsCommand={canAdminister()} />
    </>
  );
}

/** Puts offers and the unread count into the tab's title. A dot stands for unread notifications only. */
function TabTitle({ screen }: { screen: Screen | undefined }) {
  const unread = unreadConversations.value;
  const mark = unread ? `(${unread}) ` : unreadNotifications.value ? "• " : "";
  const title = mark + [myOffers.value.length > 0 && t.frame.newOffer, screen?.title(), "Rondo"].filter(Boolean).join(" · ");
  useEffect(() => {
    document.title = title;
  }, [title]);
  return null;
}

function ActiveScreen({ screen, rest }: { screen: Screen | undefined; rest: string[] }) {
  if (!screen)
    return (
      <div class="empty">
        <h1>{isKnownScreen(route.value[0]) ? t.shell.pageForbidden : t.shell.pageNotFound}</h1>
        <p>
          <a class="link" href="#/">
            {interpolate(t.frame.goTo, { screen: homeScreen()?.title() ?? "Rondo" })}
          </a>
        </p>
      </div>
    );
  if (screen.worksWithoutDirectory) return <screen.View rest={rest} />;
  const { ready, error } = directoryStatus.value;
  if (!ready && error) return <LoadError error={error} />;
  if (!ready && !screen.rendersWhileLoading) return <Loading title={screen.title()} />;
  return <screen.View rest={rest} />;
}

/** Replaces a screen that throws while rendering. Without a boundary, each later render would append another copy of the screen. */
function ErrorBoundary({ children }: { children: ComponentChildren }) {
  const [error, reset] = useErrorBoundary((error) => reportError(error));
  useEffect(() => {
    if (!error) return;
    addEventListener("hashchange", reset);
    return () => removeEventListener("hashchange", reset);
  }, [error]);
  return error ? <LoadError error={error} /> : children;
}

export function LoadError({ error }: { error?: unknown }) {
  return (
    <div class="empty">
      <h1>{t.shell.notLoaded}</h1>
      {error instanceof Error && <p>{error.message}</p>}
      <button type="button" class="button main" onClick={reloadPage}>
        {t.shell.tryAgain}
      </button>
    </div>
  );
}

/** A loading skeleton. It appears after a short delay to avoid flicker. */
export function Loading({ title }: { title: string }) {
  return (
    <div aria-busy="true">
      <header class="head">
        <h1>{title}</h1>
      </header>
      {[1, 2, 3, 4, 5, 6].map((line) => (
        <div key={line} class="grey-line" />
      ))}
    </div>
  );
}
