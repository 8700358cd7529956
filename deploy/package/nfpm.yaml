# Contents of the deb and rpm packages. scripts/package sets the variables and builds them.
name: rondo
arch: ${ARCH}
version: ${VERSION}
section: net
maintainer: Rondo <packages@rondo.invalid>
description: |
  Assigns customer conversations to agents in one strict order, and explains why.
  A cluster of three or five nodes needs no database, no queue and no cache.
suggests: [keepalived] # for a floating address
contents:
  - src: ${BUILD}/rondo
    expand: true
    dst: /usr/bin/rondo
    file_info: {mode: 0755}
  - src: deploy/package/rondo.service
    dst: /usr/lib/systemd/system/rondo.service
    file_info: {mode: 0644}
  - src: deploy/package/rondo.toml
    dst: /etc/rondo/rondo.toml
    type: config|noreplace
    file_info: {mode: 0640, group: rondo}
    packager: rpm
  # Not a conffile, because dpkg would prompt during upgrades. after_install.sh copies it once.
  - src: deploy/package/rondo.toml
    dst: /usr/share/rondo/rondo.toml
    file_info: {mode: 0644}
    packager: deb
  - src: ${BUILD}/doc/
    expand: true
    dst: /usr/share/doc/rondo
    type: tree
  # A second copy, because minimal systems do not install /usr/share/doc.
  - src: ${BUILD}/doc/deploy/monitoring/
    expand: true
    dst: /usr/share/rondo/monitoring
    type: tree
  - src: ${BUILD}/man/
    expand: true
    dst: /usr/share/man/man1
    type: tree
  - src: ${BUILD}/completion/rondo.bash
    expand: true
    dst: /usr/share/bash-completion/completions/rondo
  - src: ${BUILD}/completion/_rondo
    expand: true
    dst: /usr/share/zsh/vendor-completions/_rondo
    packager: deb
  - src: ${BUILD}/completion/_rondo
    expand: true
    dst: /usr/share/zsh/site-functions/_rondo
    packager: rpm
  - src: ${BUILD}/completion/rondo.fish
    expand: true
    dst: /usr/share/fish/vendor_completions.d/rondo.fish
overrides:
  rpm:
    depends: [shadow-utils] # provides useradd
scripts:
  preinstall: deploy/package/before_install.sh
  postinstall: deploy/package/after_install.sh
  preremove: deploy/package/before_remove.sh
  postremove: deploy/package/after_remove.sh
