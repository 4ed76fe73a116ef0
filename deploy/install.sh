#!/bin/sh
# Install this version beside earlier ones, with its user, folders and systemd units. Run it as root.
# It keeps an existing /etc/suyton/env, and neither migrates nor restarts (docs/operations.md).
# PYTHON names another interpreter, and DESTDIR another root folder.
set -eu
umask 022
cd "$(dirname "$0")/.."

root=${DESTDIR:-}
python=${PYTHON:-python3}
name=suyton-$(sed -n 's/^version = "\(.*\)"$/\1/p' pyproject.toml)
target=$root/opt/$name
settings=$root/etc/suyton/env
units=$root/etc/systemd/system

if [ "$root/opt/suyton" -ef "$target" ]; then
    echo "$target is in use already. To install it again, stop the services and remove the link /opt/suyton." >&2
    exit 1
fi

# The build tools get an environment of their own, which is deleted afterwards.
tools=$(mktemp -d)
trap 'rm -rf "$tools"' EXIT
"$python" -m venv "$tools"
"$tools/bin/pip" install --quiet --require-hashes --no-deps -r requirements-build.lock
"$tools/bin/hatchling" build -t wheel -d "$tools/dist"
"$python" -m venv --clear "$target"
"$target/bin/pip" install --require-hashes --no-deps -r requirements.lock
"$target/bin/pip" install --no-deps "$tools"/dist/*.whl

# First, because systemd-sysusers does not create a missing etc below DESTDIR.
mkdir -p "$(dirname "$settings")" "$units/suyton@worker.service.d"
systemd-sysusers ${root:+"--root=$root"} "$PWD/deploy/users.conf"
systemd-tmpfiles ${root:+"--root=$root"} --create "$PWD/deploy/folders.conf"
[ -e "$settings" ] || install -m 600 deploy/env "$settings"
install -m 644 deploy/*.service deploy/*.timer "$units"
install -m 644 deploy/worker/suyton-worker.conf "$units/suyton@worker.service.d"

ln -sfn "$name" "$root/opt/suyton"
[ -n "$root" ] || systemctl daemon-reload

if grep -q "^SUYTON_BALLOT_KEYS_DIR=[\"']*/var/lib/suyton/" "$settings"; then
    echo "The API can read the ballot keys. Stop the worker, move the key files to /var/lib/suyton-ballot-keys," \
        "set SUYTON_BALLOT_KEYS_DIR to that folder in $settings, and start the worker." >&2
fi
