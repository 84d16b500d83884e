# shellcheck shell=bash
# Progress lines for long steps. Sourced by app/prepare.

# Prints a duration as "40 s" or "7 min".
duration() {
    if [ "$1" -lt 90 ]; then echo "$((($1 + 4) / 5 * 5)) s"; else echo "$((($1 + 30) / 60)) min"; fi
}

# show_progress TITLE NOUN TOTAL PATTERN [PASSES = 1]
# Reads a command's output and counts the lines that match PATTERN, of which each of the TOTAL items causes PASSES.
# On a terminal one line is redrawn every second; elsewhere a line is printed every 15 seconds.
show_progress() {
    local title=$1 noun=$2 total=$3 pattern=$4 passes=${5:-1}
    local started=$SECONDS shown=$SECONDS every=15 seen=0 all=$(($3 * passes)) line part status text
    [ ! -t 1 ] || every=1
    while true; do
        status=0
        IFS= read -r -t 1 part || status=$?
        line+=$part  # A timeout can interrupt a line.
        if [ "$status" = 0 ]; then
            [[ ! $line =~ $pattern ]] || [ "$seen" -ge "$all" ] || seen=$((seen + 1))
            line=
        elif [ "$status" -le 128 ]; then
            break
        fi
        [ $((SECONDS - shown)) -ge "$every" ] || continue
        shown=$SECONDS
        text="$title: $((seen / passes)) of $total $noun"
        if [ "$seen" -ge 3 ] && [ "$seen" -lt "$all" ]; then
            text+=", about $(duration $(((SECONDS - started) * (all - seen) / seen + 1))) left"
        fi
        if [ -t 1 ]; then printf '\r\033[K%s' "$text"; else echo "$text"; fi
    done
    [ ! -t 1 ] || printf '\r\033[K'
}
