# Steps of scripts/release check-deployment. Each has its own log, and a failure skips only the steps that need it.
declare -A outcomes
failed=()
exec 3>&1

# step FUNCTION TITLE [NEEDED_FUNCTION...]. A step runs at most once.
step() {
  local name=$1 title=$2 start=$SECONDS outcome=ok needed
  [ -z "${outcomes[$name]:-}" ] || return 0
  for needed in "${@:3}"; do
    [ "${outcomes[$needed]}" = ok ] || outcome=skipped
  done
  if [ $outcome = ok ]; then
    # Bash ignores `set -e` inside a condition, so the status is read afterwards.
    set +e
    (set -ex; "$name") >"$logs/$name.log" 2>&1 </dev/null
    [ $? = 0 ] || outcome=FAILED
    set -e
  fi
  outcomes[$name]=$outcome
  [ $outcome = ok ] || failed+=("$name")
  printf '%-7s %4d s  %s\n' $outcome $((SECONDS - start)) "$title"
}

note() { echo "                  $*" >&3; }

# Repeats a command until it succeeds. The pauses grow, because each try costs the machine time.
await() {
  local end=$((SECONDS + patience)) pause=2
  until "$@"; do
    [ $SECONDS -lt $end ] || return 1
    sleep $pause
    [ $pause -ge 14 ] || pause=$((pause + 2))
  done
}

# prints PATTERN COMMAND...: whether the command succeeds, and its output matches.
prints() { "${@:2}" | grep -E -- "$1"; }

finish() {
  [ ${#failed[@]} -gt 0 ] || exit 0
  echo "Failed or skipped: ${failed[*]}. The logs are in $logs."
  exit 1
}

# Prints the code block of the deployment guides that contains a text.
manual() {
  awk -v text="$1" '/^```/ { if (inside && index(block, text)) printf "%s", block; inside = !inside; block = ""; next }
    { block = block $0 "\n" }' "$root/docs/operate/deployment.md" "$root/docs/operate/overlays.md" | grep .
}
