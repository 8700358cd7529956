#!/bin/sh
# An upgrade leaves the node running.
set -e
case "$1" in
upgrade | 1) exit 0 ;; # deb passes "upgrade", rpm passes 1
esac
if [ -d /run/systemd/system ]; then
	systemctl disable --now rondo || true
	if [ -e /etc/systemd/system/rondo-keepalived.service ]; then
		systemctl stop rondo-keepalived || true # it starts only with the node
	fi
fi
