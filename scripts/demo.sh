#!/usr/bin/env bash
# Replays a help desk's event log against three local nodes at full speed, and kills
# the leader with kill -9 three times. Every decision is then verified by code that
# shares nothing with the server.
#
#   scripts/demo.sh [LOG.csv]     the default is $RONDO_TEST_LOG
#
# Needs go and curl, and takes a minute or two. The exit code is 0 if all checks pass.
# It always stops its processes and removes its files. Ports start at DEMO_PORT_BASE
# (default 14600).
set -euo pipefail

log=${1:-${RONDO_TEST_LOG:-}}
[[ -z $log ]] || log=$(realpath -m -- "$log")
cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.."

kills=3
base=${DEMO_PORT_BASE:-14600}
nodes=("http://127.0.0.1:$base" "http://127.0.0.1:$((base + 10))" "http://127.0.0.1:$((base + 20))")
dev='' replay='' work=''

say() { printf 'demo    %s\n' "$*"; }

fail() {
	printf 'demo    FAILED: %s\n' "$*" >&2
	exit 1
}

# prefixed copies its input, prefixing each line with a name.
prefixed() {
	local line
	while IFS= read -r line; do printf '%-7s %s\n' "$1" "$line"; done
}

clean_up() {
	local status=$?
	trap - EXIT
	trap '' INT TERM # do not interrupt the clean-up, which is bounded
	[[ -z $replay ]] || kill "$replay" 2>/dev/null || true
	if [[ -n $dev ]] && kill "$dev" 2>/dev/null; then
		wait "$dev" || status=$((status == 0 ? 1 : status))
	fi
	wait
	[[ -z $work ]] || rm -rf -- "$work"
	exit "$status"
}
trap clean_up EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

# await retries a command until it succeeds, for up to a minute.
await() { # what command...
	local what=$1 deadline=$((SECONDS + 60))
	shift
	until "$@"; do
		kill -0 "$dev" 2>/dev/null || fail "rondo dev has exited"
		((SECONDS < deadline)) || fail "timed out after a minute waiting until $what"
		sleep 0.1
	done
}

ask() { curl --silent --fail --max-time 5 "$@"; }

ready() { ask --output /dev/null "$1/readyz"; }

# serves does a linearizable read, which needs a leader.
serves() { ask --output /dev/null "$1/v1/agents?limit=1"; }

# find_leader sets leader (n1) and pid, from the first node that responds.
find_leader() {
	local node json item
	for node in "${nodes[@]}"; do
		json=$(ask "$node/v1/cluster/nodes") || continue
		while IFS= read -r item; do
			[[ $item == *'"leader":true'* && $item == *'"reachable":true'* ]] || continue
			[[ $item =~ \"id\":\"([^\"]+)\" ]] || continue
			leader=${BASH_REMATCH[1]}
			[[ $item =~ \"pid\":([0-9]+) ]] || continue
			pid=${BASH_REMATCH[1]}
			return 0
		done <<<"${json//\},/$'\n'}"
	done
	return 1
}

other_leads() { find_leader && [[ $pid != "$1" ]]; } # pid

url_of() { printf '%s' "${nodes[${1#n} - 1]}"; } # n1

kill_leader() { # number
	await "a leader is known" find_leader
	local dead=$leader dead_pid=$pid
	say "kill -9 $dead_pid: killing the leader, $dead ($1 of $kills)"
	kill -9 "$dead_pid"
	await "another node leads" other_leads "$dead_pid"
	await "the new leader serves" serves "$(url_of "$leader")"
	say "$leader is the new leader; waiting for $dead to come back"
	await "$dead is back" ready "$(url_of "$dead")"
	say "$dead is back and has caught up"
}

# steps sets done to the number of commands that the cluster has applied.
steps() {
	local node json
	for node in "${nodes[@]}"; do
		json=$(ask "$node/v1/cluster") || continue
		[[ $json =~ \"seq\":([0-9]+) ]] || continue
		done=${BASH_REMATCH[1]}
		return 0
	done
	return 1
}

has_done() { steps && ((done >= $1)) || ! kill -0 "$replay" 2>/dev/null; } # number of commands

for tool in go curl; do
	command -v "$tool" >/dev/null || fail "$tool is required but not installed"
done
[[ -n $log ]] || fail "no event log given: run scripts/demo.sh LOG.csv"
[[ -r $log ]] || fail "cannot read the event log $log: run scripts/demo.sh LOG.csv"

work=$(mktemp -d)
say "building rondo"
. scripts/env
go build -buildvcs=false -o "$work/rondo" ./cmd/rondo
mkfifo "$work/dev.out" "$work/replay.err"

say "starting three nodes on this machine, each with its own data directory"
prefixed dev <"$work/dev.out" &
TMPDIR=$work "$work/rondo" dev --port-base "$base" --restart-after 2s >"$work/dev.out" 2>&1 &
dev=$!
for node in "${nodes[@]}"; do await "$node is ready" ready "$node"; done
await "a leader serves" serves "${nodes[0]}"

say "replaying $log"
servers=()
for node in "${nodes[@]}"; do servers+=(--server "$node"); done
prefixed replay <"$work/replay.err" &
said=$!
"$work/rondo" replay "$log" "${servers[@]}" >"$work/report" 2>"$work/replay.err" &
replay=$!

# Each ticket takes at least one command, so all kills happen during the replay.
tickets=0
while IFS= read -r line; do ((tickets += 1)); done < <(cut -d, -f1 -- "$log" | tail -n +2 | sort -u)
await "the cluster responds" steps
began=$done
for ((i = 1; i <= kills; i++)); do
	deadline=$((SECONDS + 600))
	until has_done $((began + tickets * i / (kills + 1))); do
		((SECONDS < deadline)) || fail "the replay is not making progress"
		kill -0 "$dev" 2>/dev/null || fail "rondo dev has exited"
		sleep 0.2
	done
	if ! kill -0 "$replay" 2>/dev/null; then
		wait "$replay" || fail "the replay ended early, see above"
		fail "the replay finished before the leader was killed $kills times: use a longer log"
	fi
	kill_leader "$i"
done
say "killed $kills leaders; waiting for the replay to finish"

status=0
wait "$replay" || status=$?
replay=''
wait "$said"
cat -- "$work/report"
echo
if ((status == 0)); then
	say "all checks passed: nothing was lost, repeated or out of order while the leader died $kills times"
else
	say "the checks failed, see above"
fi
exit "$status"
