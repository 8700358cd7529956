/**
 * Copies text to the clipboard. The Clipboard API requires HTTPS or localhost; elsewhere, a temporary field is
 * inserted after `beside` and copied.
 */
export async function copyToClipboard(text: string, beside: HTMLElement): Promise<boolean> {
  if (navigator.clipboard) {
    const copied = await navigator.clipboard.writeText(text).then(
      () => true,
      () => false,
    );
    if (copied) return true;
  }
  const field = document.createElement("textarea");
  field.value = text;
  field.className = "unseen";
  beside.after(field); // elements outside a modal dialog cannot be focused
  field.select();
  const copied = document.execCommand("copy");
  field.remove();
  beside.focus();
  return copied;
}
