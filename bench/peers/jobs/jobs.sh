# shellcheck shell=bash disable=SC2016
# The command's program for versions.py.
set -euo pipefail

JOB='head -c "${RINGRIFT_WORK_CONFIG//[^0-9]/}" /dev/zero | tr "\0" "~" >"$RINGRIFT_WORK_RESULT_FILE"'

[ "${1:-}" != work ] || exec "$PYTHON" -m ringrift run command -- bash -c "$JOB"
while read -r count size; do
  for ((job = 0; job < count; job++)); do echo "{\"bytes\": $size}"; done |
    "$PYTHON" -m ringrift work add command - --wait --json | tr -cd '~' | wc -c
done
