import { useEffect, useRef, useState } from "preact/hooks";
import type { Agent, Rotation } from "../../../client/rondo";
import { agents, nameOf, rings, teams } from "../../data/directory";
import { wordsOf } from "../../data/draft";
import { Icon } from "../../parts/Icon";
import { byName } from "../../parts/People";
import { Ring } from "../../parts/Ring";
import { Say } from "../../parts/Say";
import { Select } from "../../parts/settings";
import { at } from "../../shell/route";
import { fill, t } from "../../texts";
import { FirstTeam, type Someone } from "./firstTeam";
import "./start.css";

const strategies = ["round_robin", "least_open"] as const;

/** Leaves out bots, and the admin account from `rondo init`, whose name is its id. */
const takesTurns = (agent: Pick<Agent, "id" | "name" | "kind" | "role">) =>
  agent.kind !== "bot" && !(agent.role === "admin" && agent.name === agent.id);

/** The first-run screen: add agents and send a test message. */
export function Start() {
  const first = useRef(new FirstTeam()).current;
  const [people, setPeople] = useState<Someone[]>(() =>
    [...agents.value.values()].filter(takesTurns).map(({ id, name }) => ({ id, name })),
  );
  const [kind, setKind] = useState("sms");
  const [strategy, setStrategy] = useState<(typeof strategies)[number]>("round_robin");
  const [said, setSaid] = useState<{ agent: string | null; count: number }>();
  const [wrong, setWrong] = useState("");
  const [busy, setBusy] = useState(false);

  if (teams.value.size && !first.team && !busy) return <Already />;
  const ring = rings.value.get(first.team) ?? ringOf([...people].sort((one, other) => byName(one.name, other.name)));
  const attempt = async (work: () => Promise<void>) => {
    if (busy) return;
    setBusy(true);
    setWrong("");
    await work().catch((error) => setWrong(wordsOf(error)));
    setBusy(false);
  };
  const write = () =>
    people.length > 0 &&
    attempt(async () => {
      await first.make({ people, team: t.start.team, inbox: t.inboxes.kinds[kind] ?? kind, kind, strategy });
      const count = (said?.count ?? 0) + 1;
      setSaid({ agent: await first.write(fill(t.start.customer, { n: String(count) })), count });
    });
  const tidy = () =>
    attempt(async () => {
      await first.tidy();
      location.hash = at("now", first.team);
    });
  return (
    <div class="begin">
      <Ring ring={ring} offers={[]} />
      <section>
        <h1>{t.start.who}</h1>
        <p class="soft">{t.start.how}</p>
        <Names people={people} fixed={first.team !== ""} set={setPeople} />
        {!first.team && (
          <p class="soft sentence">
            <Say
              text={t.start.share}
              parts={{
                kind: <Select name={t.inboxes.fields.kind} value={kind} options={t.inboxes.kinds} choose={setKind} />,
                strategy: (
                  <Select
                    name={t.teams.fields.strategy}
                    value={strategy}
                    options={{ round_robin: t.teams.options.strategy.round_robin, least_open: t.teams.options.strategy.least_open }}
                    choose={setStrategy}
                  />
                ),
              }}
            />
          </p>
        )}
        <button type="button" class="button main" aria-disabled={busy || !people.length} onClick={write}>
          {said ? t.start.another : t.start.write}
        </button>
        <p role="status" class="got">
          {said &&
            (said.agent ? (
              <Say
                text={t.start.has}
                parts={{ agent: <b>{nameOf(said.agent)}</b>, customer: fill(t.start.customer, { n: String(said.count) }) }}
              />
            ) : (
              t.start.waits
            ))}
        </p>
        <p role="alert" class="wrong">
          {wrong}
        </p>
        {said && (
          <p class="row wrap">
            <button type="button" class="button" aria-disabled={busy} onClick={tidy}>
              {t.start.tidy}
            </button>
            <a class="link" href={at("teams", first.team)}>
              {t.start.settings}
            </a>
            <a class="link" href={at("connections")}>
              {t.start.connect}
            </a>
          </p>
        )}
      </section>
    </div>
  );
}

/** Returns an agent's id once the directory has loaded their name. */
const seatOf = ({ id, name }: Someone) => (id && agents.value.has(id) ? id : name);

/** Builds a preview rotation of agents that have not been saved yet. */
const ringOf = (people: Someone[]): Rotation => ({
  team: t.start.team,
  strategy: "round_robin",
  order: "name",
  per: "team",
  order_stale: false,
  cursors: [],
  credits: [],
  next: people.map(seatOf),
  members: people.map((one, position) => ({
    agent: seatOf(one),
    eligible: true,
    reason: null,
    position,
    draining: false,
    allowance: null,
    next_allowance_at: null,
    open: 0,
    capacity: null,
    rate: null,
    total: null,
    skips: 0,
    credited: 0,
  })),
  waiting: { count: 0, oldest_since: null, alerted: false },
});

interface NamesProps {
  people: Someone[];
  /** Once the team exists, agents can be added here but not removed. */
  fixed: boolean;
  set: (people: Someone[]) => void;
}

function Names({ people, fixed, set }: NamesProps) {
  const [text, setText] = useState("");
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => {
    const frame = requestAnimationFrame(() => input.current?.focus()); // after Frame has focused the screen
    return () => cancelAnimationFrame(frame);
  }, []);
  const add = (event: Event) => {
    event.preventDefault();
    const names = text.split(",").map((name) => name.trim());
    const fresh = [...new Set(names)].filter((name) => name && !people.some((one) => one.name === name));
    set([...people, ...fresh.map((name) => ({ name }))]);
    setText("");
    input.current?.focus();
  };
  return (
    <>
      <form class="names" onSubmit={add}>
        <input
          ref={input}
          type="text"
          class="grow"
          aria-label={t.setup.name}
          placeholder={t.setup.name}
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
        <button type="submit" class="button">
          {t.start.add}
        </button>
      </form>
      <ul class="chosen">
        {people.map((one) => (
          <li key={one.name} class="tag">
            <bdi>{one.name}</bdi>
            {!(fixed && one.id) && (
              <button
                type="button"
                class="button plain"
                aria-label={fill(t.setup.takeOut, { agent: one.name })}
                onClick={() => {
                  set(people.filter((other) => other !== one));
                  input.current?.focus();
                }}
              >
                <Icon name="close" />
              </button>
            )}
          </li>
        ))}
      </ul>
    </>
  );
}

function Already() {
  return (
    <div class="empty">
      <h1>{t.start.already}</h1>
      <p>
        <a class="link" href={at("now")}>
          {fill(t.frame.goTo, { screen: t.now.title })}
        </a>
      </p>
      <p>
        <a class="link" href={at("teams")}>
          {t.teams.title}
        </a>
      </p>
    </div>
  );
}
