#!/bin/sh
# A child program for ProgramHistory, which writes to the witness. After SIGTERM it goes on for half a second.
run=${RUN:-$(cat /proc/sys/kernel/random/uuid)}
token=${TOKEN:-${RINGRIFT_LOCK_TOKEN:-$RINGRIFT_EPOCH}}
steps=-1
[ -z "${RINGRIFT_LOCK_TOKEN:-}" ] || steps=5
trap 'steps=5' TERM
# A faulty client leaves this process behind, so it also ends with the history.
while [ "$steps" != 0 ] && kill -0 "$HISTORY_PID"; do
  echo "write $SHAPE $RINGRIFT_NODE_ID $run $token" >>"$WITNESS"
  steps=$((steps - 1))
  sleep 0.1
done
