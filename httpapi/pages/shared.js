const at = (id) => document.getElementById(id);

// call sends an API request and returns the response body. It throws an error with a message for the user.
// Like all links on these pages, its URL is relative, so that it works under a proxy's path prefix.
async function call(method, path, body) {
  let answer;
  try {
    answer = await fetch("." + path, { method, headers: body ? { "Content-Type": "application/json" } : {}, body: body && JSON.stringify(body) });
  } catch {
    throw new Error("The server is not responding. Try again in a moment.");
  }
  const said = await answer.json().catch(() => ({}));
  if (answer.ok) return said;
  const text = (said.errors && said.errors[0] && said.errors[0].detail) || said.detail || "the request failed with status " + answer.status + "; try again";
  const wrong = new Error(text.charAt(0).toUpperCase() + text.slice(1) + ".");
  wrong.code = said.code;
  throw wrong;
}

// tell shows an error message, or hides it if text is empty.
function tell(text) {
  at("wrong").textContent = inWords(text);
  at("wrong").hidden = !text;
}

// submits runs act when form is submitted, and disables the button until act has finished.
function submits(form, act) {
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    const button = form.querySelector("button");
    button.disabled = true;
    tell("");
    try {
      await act(form);
    } catch (wrong) {
      tell(wrong.message);
    }
    button.disabled = false;
  });
}
