#!/bin/sh
# Never starts or restarts the service: a new node must be configured first, and a running
# node is restarted by the operator during a rolling upgrade.
set -e
first=/usr/share/rondo/rondo.toml # deb only; rpm manages the file in /etc itself
if [ -e "$first" ] && [ ! -e /etc/rondo/rondo.toml ]; then
	install -D --mode=640 --group=rondo "$first" /etc/rondo/rondo.toml
fi
# The only directory besides the data directory that the unit may write to.
# It may be a share: keep an owner that the operator chose, and expect root to be squashed.
backups=/var/backups/rondo
if [ ! -e "$backups" ] || [ "$(stat --dereference --format=%u:%g "$backups")" = 0:0 ]; then
	install -d --mode=700 --owner=rondo --group=rondo "$backups" ||
		echo "To store backups in $backups, make it writable for the user rondo." >&2
fi
if [ -d /run/systemd/system ]; then
	systemctl daemon-reload
	if systemctl is-active --quiet rondo; then
		echo "rondo is still running the previous version. Restart one node at a time: systemctl restart rondo"
		exit 0
	fi
fi
echo "To try Rondo, run: systemctl enable --now rondo. Then run rondo as root, which prints a sign-in link."
echo "To run Rondo on this server alone, run: rondo init --url https://YOUR-HOST-NAME"
echo "To create a cluster, run: rondo init. To add this machine to one, run: rondo join"
echo "For the steps, see /usr/share/doc/rondo/manual/one-server.md and install.md. A running node serves the manual at /manual."
