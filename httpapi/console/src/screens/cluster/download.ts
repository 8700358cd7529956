/** Downloads a URL to a file and reports the progress. */
export async function download(address: string, onBytes: (bytes: number) => void): Promise<{ name: string; bytes: number }> {
  const response = await fetch(address, { credentials: "include" });
  if (!response.ok || !response.body) throw new Error((await response.json()).detail);
  let bytes = 0;
  const counted = response.body.pipeThrough(
    new TransformStream<Uint8Array, Uint8Array>({
      transform(piece, out) {
        bytes += piece.length;
        onBytes(bytes);
        out.enqueue(piece);
      },
    }),
  );
  const file = await new Response(counted).blob(); // browsers store large blobs on disk
  const name = /filename="([^"]+)"/.exec(response.headers.get("Content-Disposition") ?? "")?.[1] ?? "rondo.snapshot";
  const link = document.createElement("a");
  link.href = URL.createObjectURL(file);
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
  return { name, bytes };
}
