import { Refusal } from "../../../client/rondo";
import { api } from "../../data/api";

/** Whether the id belongs to a deleted agent, whose history and access a new agent with that id would inherit. */
export async function isDeletedAgent(id: string): Promise<boolean> {
  try {
    await api.call("GET /v1/agents/{id}", { path: { id } });
    return false;
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    return error.fields.some(({ code }) => code === "deleted");
  }
}
