import Testing
import Vocabulary

/// `needed` has the variables that may be read before they are definitely set.
///
/// `inherited` is more lenient: any earlier assignment counts, even a conditional one, and the
/// variables that every task gets are left out.
@Suite struct `The variables of a command` {
    @Test(arguments: [
        // `$(dir)` is Kubernetes' spelling of a variable. Text in single quotes is scanned too.
        "rm -r $dir/", "rm \"${dir}\"", "${dir:-/tmp}", "${dir%/*}", "${#dir}", "${!dir}", "$(dir)",
        "$((1 + dir))", "a$dir", "${other:-$dir}", "'$$dir'", "é$dir€",
    ])
    func `are found in every spelling`(text: String) {
        #expect(VariableUses(in: text).contains("dir"))
        #expect(VariableUses(in: text).inherited.contains("dir"))
    }

    @Test(arguments: [
        "$dirs", "$my_dir", "${dir2}", "--dir /tmp", "$(dir -l)", "$((1)) dir", "$", "$(", "${", "",
    ])
    func `do not match a longer name, or a lowercase word without a dollar sign`(text: String) {
        #expect(!VariableUses(in: text).contains("dir"))
    }

    @Test func `need no dollar if they are in capitals`() {
        let uses = VariableUses(in: #"python -c 'os.environ["DIR"]'; printenv TOKEN $(a.b-c)"#)
        #expect(uses.all == ["DIR", "TOKEN", "a.b-c"])
        #expect(uses.inherited == ["DIR", "TOKEN", "a.b-c"])
    }

    @Test(arguments: [
        "cat >.env <<EOF\nA=/x\nEOF\nrm $A", "cat <<- 'END' | tee f\n\tA=/x\n\tEND\nrm $A",
        "cat <<EOF\n$A\nEOF", "(cd /x; A=/y); rm $A", "( cd /x; A=/y ); rm $A",
        "(\nA=/y\n)\nrm $A", "(cd /x && A=/y) && rm $A", "test -d /x &&\nA=/x\nrm $A",
        "test -d /x ||\n# else\nA=/x\nrm $A", "test -d /x && \\\n A=/x\nrm $A",
        "case $1 in\na)\nA=/x\n;;\nb)\nrm $A\n;;\nesac", "case $1 in a)\nA=/x;;\nesac\nrm $A",
    ])
    func `are required if an assignment is conditional or out of scope`(script: String) {
        #expect(VariableUses(in: script).needed.contains("A"))
    }

    @Test(arguments: [
        "cat <<END\nx\nEND\nA=/x\nrm $A", "(cd /x; A=/y; rm $A)", "(cd /x; ls)\nA=/y\nrm $A",
        "sleep 1 &\nA=/x\nrm $A", "case $1 in\na)\nA=/x\nrm $A\n;;\nesac",
        "A=/x\ncase $1 in a) ls;; b) rm $A;; esac\nrm $A",
        "echo \"a << b (\"\nA=$((1 << 2))\nrm $A",
        "A=$(ls | wc -l)\nrm $A", "read A <<< x\nrm $A",
    ])
    func `are not required if an assignment in scope comes first`(script: String) {
        #expect(!VariableUses(in: script).needed.contains("A"))
    }

    @Test(arguments: [
        "os.getenv('DIR')", "os.environ.get( \"DIR\", 1)", "process.env.DIR", "ENV.fetch('DIR')",
        "ENV['DIR']", "ENVIRON[\"DIR\"]", "os.Getenv(\"DIR\")", "/usr/bin/printenv DIR",
    ])
    func `are found where a program looks them up`(text: String) {
        #expect(VariableUses(in: text).inherited == ["DIR"])
    }

    @Test(arguments: [
        // An assignment before a command, as in `A=1 go`, applies to that command alone.
        ("A=/x prepare; rm $A", ["A"]), ("A='x y' B=$(date +%F) # why\n$A $B", []),
        ("A=$(ls | wc -l); $A", []), ("export A=1 B=2; $A $B", []), ("A=\"x y\" go; $A", ["A"]),
        ("os.environ.copy(); env A=1 go; echo DONE", []),
        ("A=1; echo $A $B", ["B"]), ("export A=$(date)\necho $A", []), ("A=${A:-x}; $A", ["A"]),
        ("echo $A; A=1", ["A"]), ("A=1 echo $A", ["A"]), ("curl -d A=1 && rm $A", ["A"]),
        ("for f in *; do rm $f; done", []), ("ls | while IFS= read -r a b; do $a $b; done", []),
        // Predefined variables are left out, and `$(pwd)` and `$(date)` run known programs.
        ("cd $HOME; echo $ROTA_JOB $1 $? $(pwd)", []), ("echo $(date) $date", ["date"]),
    ])
    func `come from outside unless it has set them before`(text: String, names: [String]) {
        #expect(VariableUses(in: text).inherited == names)
    }
}
