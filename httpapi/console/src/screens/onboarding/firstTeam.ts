import { type Calls, Refusal } from "../../../client/rondo";
import { api } from "../../data/api";
import { slugify } from "../../data/createResource";

type Strategy = NonNullable<NonNullable<Calls["PUT /v1/teams/{id}"]["body"]["rotation"]>["strategy"]>;

export interface NewAgent {
  name: string;
  email?: string;
  /** Set once the agent has been created. */
  id?: string;
}

export interface FirstTeamOptions {
  people: NewAgent[];
  team: string;
  inbox: string;
  kind: string;
  strategy: Strategy;
}

type SetupChanges = NonNullable<Calls["POST /v1/changes"]["body"]["changes"]>;

/** Returns the resources to create, with ids that are probably unused. */
interface SetupPlan {
  people: Map<NewAgent, string>;
  team: string;
  inbox: string;
  changes: SetupChanges;
}

/** What a `FirstTeam` needs to continue after a reload. */
export interface FirstTeamProgress {
  team: string;
  inbox: string;
  members: string[];
  messages: number;
  conversations: string[];
}

/** Atomically creates available agents, their team and an inbox. Later calls add new agents. */
export class FirstTeam {
  team = "";
  inbox = "";
  #members = new Set<string>();
  #messages = 0;
  readonly #run = Math.random().toString(36).slice(2, 8);
  /** The test conversations. */
  readonly conversations: string[] = [];

  constructor(progress?: FirstTeamProgress) {
    if (!progress) return;
    this.team = progress.team;
    this.inbox = progress.inbox;
    this.#members = new Set(progress.members);
    this.#messages = progress.messages;
    this.conversations.push(...progress.conversations);
  }

  get progress(): FirstTeamProgress {
    const { team, inbox, conversations } = this;
    return { team, inbox, members: [...this.#members], messages: this.#messages, conversations: [...conversations] };
  }

  async create(options: FirstTeamOptions): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      const plan = this.#plan(options, attempt === 1 ? "" : `-${attempt}`);
      try {
        if (plan.changes.length) await api.call("POST /v1/changes", { body: { changes: plan.changes } });
      } catch (error) {
        if (error instanceof Refusal && error.problem.status === 412 && attempt < 100) continue; // an id is taken
        throw error;
      }
      for (const [newAgent, id] of plan.people) newAgent.id = id;
      for (const { id } of options.people) this.#members.add(id ?? "");
      this.team = plan.team;
      this.inbox = plan.inbox;
      return;
    }
  }

  #plan(options: FirstTeamOptions, suffix: string): SetupPlan {
    const people = new Map<NewAgent, string>();
    const taken = new Set(options.people.flatMap(({ id }) => id ?? []));
    const changes: SetupChanges = [];
    for (const newAgent of options.people.filter(({ id }) => !id)) {
      let id = slugify(newAgent.name) + suffix;
      while (taken.has(id)) id += "-2";
      taken.add(id);
      people.set(newAgent, id);
      const { name, email } = newAgent;
      changes.push({ method: "PUT", path: `/v1/agents/${id}`, body: { name, ...(email && { email }) }, if_match: "0" });
      changes.push({ method: "PUT", path: `/v1/agents/${id}/presence`, body: { status: "available" } });
    }
    const members = options.people.map((newAgent) => newAgent.id ?? people.get(newAgent) ?? "");
    const team = this.team || slugify(options.team) + suffix;
    const inbox = this.inbox || slugify(options.inbox) + suffix;
    if (this.team) {
      const fresh = members.filter((agent) => !this.#members.has(agent));
      changes.push(...fresh.map((agent) => ({ method: "PUT" as const, path: `/v1/teams/${team}/members/${agent}`, body: {} })));
      return { people, team, inbox, changes };
    }
    const rotation = { order: "name", strategy: options.strategy };
    const body = { name: options.team, members: members.map((agent) => ({ agent })), rotation };
    changes.push({ method: "PUT", path: `/v1/teams/${team}`, body, if_match: "0" });
    changes.push({
      method: "PUT",
      path: `/v1/inboxes/${inbox}`,
      body: { name: options.inbox, channel: { kind: options.kind }, assignment: { team } },
      if_match: "0",
    });
    return { people, team, inbox, changes };
  }

  /** Sends a test message and returns the assignee, or null if there is none. */
  async sendTestMessage(customer: string): Promise<string | null> {
    const n = ++this.#messages;
    const from = { address: `+1555010${String(n).padStart(4, "0")}`, name: customer };
    const body = { id: `try-${this.#run}-${n}`, direction: "inbound" as const, from };
    const { data } = await api.call("POST /v1/inboxes/{id}/messages", { path: { id: this.inbox }, body });
    if (data.conversation) this.conversations.push(data.conversation.id);
    return data.decision?.assignee ?? data.conversation?.assignee ?? null;
  }

  /** Submits a test form and returns the assignee of its lead, or null if there is none. */
  async submitTestLead(customer: string): Promise<string | null> {
    const id = `try-${this.#run}-${++this.#messages}`;
    const body = { id, form: "test", from: { address: `${id}@example.com`, name: customer } };
    const { data } = await api.call("POST /v1/inboxes/{id}/forms", { path: { id: this.inbox }, body });
    if (data.lead) this.conversations.push(data.lead);
    return data.decision?.assignee ?? null;
  }

  /** Closes the test conversations. The user may have closed some on another screen. */
  async closeTestConversations(): Promise<void> {
    for (const id of this.conversations.splice(0)) {
      try {
        await api.call("POST /v1/conversations/{id}/close", { path: { id } });
      } catch (error) {
        const isDone = error instanceof Refusal && ["already_closed", "not_found"].includes(error.code);
        if (!isDone) throw error;
      }
    }
  }
}
