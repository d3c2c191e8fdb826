/// A script for `sh` and any POSIX `awk` that loads environment files as systemd would.
///
/// It runs on the node before each command, because these files differ between hosts and hold
/// passwords that must not appear in a job. Sourcing them would execute what systemd only parses.
///
/// - SeeAlso: systemd.exec(5), `EnvironmentFile=`.
enum VariableScript {
    static let name = "with-variables"
    static let call = #"/bin/sh "$ROTA_FILES/\#(name)""#

    static let text = #"""
        # [--required|--optional FILE...]... -- PROGRAM [ARGUMENT...]
        # Reads files of variables, and fills in $NAME and ${NAME}, as systemd does.
        eval "$(LC_ALL=C command -p awk '
        function take(count,    head) {
          head = substr(rest, 1, count); rest = substr(rest, count + 1); return head
        }
        function quoted(text) { gsub(Q, Q "\"" Q "\"" Q, text); return " " Q text Q }
        function value(    text, c, kept) {
          for (sub(/^[ \t]+/, "", rest); rest ~ "^[\"" Q "]"; sub(/^[ \t]+/, "", rest))
            for (quote = take(1); (c = take(1)) != quote && c != ""; text = text c)
              if (c == "\\" && quote != Q) {
                c = take(1); c = c == "\n" ? "" : index("\"\\`$", c) ? c : "\\" c
              }
          for (kept = text; (c = take(1)) != "" && c !~ /[\r\n]/;) {
            text = text (c != "\\" ? c : rest ~ /^[\r\n]/ ? substr(take(1), 2) : take(1))
            if (c !~ /[ \t]/) kept = text
          }
          return kept
        }
        function load(file,    line, status, name, text) {
          for (rest = ""; (status = (getline line < file)) > 0;) rest = rest line "\n"
          close(file)
          if (status < 0 && (mode == "--required" || !missing(file))) {
            print "echo cannot read" quoted(file) " >&2"; exit 1
          }
          while (sub(/^[ \t\r\n]+/, "", rest) >= 0 && rest != "") {
            if (!match(rest, /^[^#;][^=\r\n]*=/)) { sub(/^[^\r\n]+/, "", rest); continue }
            name = take(RLENGTH); sub(/[ \t]*=$/, "", name); text = value()
            if (name !~ /^[A-Za-z_][A-Za-z0-9_]*$/) continue
            known[name] = text; print "export" quoted(name "=" text)
          }
        }
        function missing(file) {
          return !system("PATH=/usr/bin:/bin; ls -dL" quoted(file) \#
        " 2>&1 | grep -q \"No such file\"")
        }
        function words(text,    all, word, c) {
          for (rest = text; sub(/^[ \t\r\n]+/, "", rest) >= 0 && rest != "";) {
            for (word = quote = ""; (c = take(1)) != "" && (quote || c !~ /[ \t\r\n]/);)
              if (c == quote) quote = ""
              else if (!quote && (c == Q || c == "\"")) quote = c
              else word = word (c == "\\" ? take(1) : c)
            all = all quoted(word)
          }
          return all
        }
        function filled(text,    done) {
          if (text ~ /^[$]/ && text !~ /^[$][${]/) return words(known[substr(text, 2)])
          for (rest = text; match(rest, /[$]([$]|[{][^}:]*[}])/);) {
            done = done take(RSTART - 1); text = take(RLENGTH)
            done = done (text == "$$" ? "$" : known[substr(text, 3, RLENGTH - 3)])
          }
          return quoted(done rest)
        }
        BEGIN {
          Q = "\047"
          for (name in ENVIRON) known[name] = ENVIRON[name]
          known["LC_ALL"] = ARGV[1]
          for (i = 2; i < ARGC && ARGV[i] != "--"; i++)
            if (ARGV[i] ~ /^--/) mode = ARGV[i]; else load(ARGV[i])
          while (++i < ARGC) command = command filled(ARGV[i])
          print "exec" command
        }' "${LC_ALL-}" "$@" || echo exit 255)"

        """#
}
