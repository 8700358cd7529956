#!/bin/sh
# Never deletes the data directory, which may be the only copy.
set -e
if [ -d /run/systemd/system ]; then
	systemctl daemon-reload
fi
if [ "$1" = purge ]; then
	rm -f /etc/rondo/rondo.toml /etc/rondo/rondo.toml.old /etc/rondo/rondo.toml.new
	rm -f /etc/rondo/keepalived.conf /etc/systemd/system/rondo-keepalived.service \
		/etc/systemd/system/rondo.service.wants/rondo-keepalived.service /etc/systemd/system/rondo.service.d/floating-address.conf
	rmdir --ignore-fail-on-non-empty /etc/rondo 2>/dev/null || true # keep the operator's keys and certificates
fi
if [ "$1" = purge ] && [ -d /etc/rondo/tls ]; then
	echo "The keys of the node and its CA are still in /etc/rondo/tls. Delete them before you give the machine away."
fi
if [ "$1" = purge ] && [ -d /var/lib/rondo ]; then
	echo "The node's data is still in /var/lib/rondo. Delete it when you no longer need it."
fi
