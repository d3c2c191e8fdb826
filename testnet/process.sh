# shellcheck shell=bash

# Whether a process has not ended. One that is dying has no command line any more.
# A zombie is dead once the last of its other threads is: they hold its files and ports until then.
is_alive() {
    local threads
    threads=("/proc/$1/task/"*)
    [ -e "${threads[0]}" ] || return 1
    [ ${#threads[@]} -gt 1 ] || ! grep -qs '^State:[[:space:]]*Z' "/proc/$1/status"
}
